package io.raftlock.server.lock;

/**
 * A range of fencing tokens that a client uses to reacquire its cached lock without contacting the
 * cluster. They are spare because they are the {@linkplain LogPosition log positions} after the
 * last command of an entry, which no grant ever uses.
 */
public record SpareTokens(long first, int count) {
    public static final SpareTokens NONE = new SpareTokens(0, 0);

    public boolean isEmpty() {
        return count == 0;
    }
}
