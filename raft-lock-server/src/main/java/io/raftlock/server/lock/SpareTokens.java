package io.raftlock.server.lock;

/**
 * Tokens with which a client reacquires its cached lock. They are the positions after the last
 * command of a log entry, which no grant ever uses.
 */
public record SpareTokens(long first, int count) {
    public static final SpareTokens NONE = new SpareTokens(0, 0);

    public boolean isEmpty() {
        return count == 0;
    }
}
