package io.raftlock.server.lock;

/**
 * Tokens with which a client takes its cached lock again: the positions of a log entry behind its
 * last command, at which nothing is ever granted.
 */
public record SpareTokens(long first, int count) {
    public static final SpareTokens NONE = new SpareTokens(0, 0);

    public boolean isEmpty() {
        return count == 0;
    }
}
