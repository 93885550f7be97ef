package io.raftlock.redisson;

/** How long a call may wait for a lock. */
record Wait(long deadlineNanos, boolean isEndless) {
    static Wait endless() {
        return new Wait(ofMillis(Long.MAX_VALUE).deadlineNanos, true);
    }

    static Wait ofMillis(long millis) {
        long nanos = Math.min(millis, Hold.NO_LIMIT.toMillis()) * 1_000_000;
        return new Wait(System.nanoTime() + nanos, false);
    }

    long leftMillis() {
        return Math.max(0, Math.ceilDiv(deadlineNanos - System.nanoTime(), 1_000_000));
    }

    boolean isOver() {
        return leftMillis() == 0;
    }
}
