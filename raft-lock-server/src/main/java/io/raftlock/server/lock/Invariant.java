package io.raftlock.server.lock;

/** Checks that stay on in production: a node whose state is wrong stops instead of answering. */
public final class Invariant {
    private Invariant() {}

    /**
     * Checks that a condition holds.
     *
     * @param description what must be true
     * @throws IllegalStateException if the condition is false
     */
    public static void check(boolean condition, String description) {
        if (!condition) {
            throw new IllegalStateException("invariant broken: " + description);
        }
    }
}
