package io.raftlock.server.raft.progress;

/**
 * Measures a period in which commits take longer than clients wait. The log then keeps moving, but
 * mostly with retries, and no grant may reach anybody.
 */
final class SlowCommits {
    /**
     * A client leaves a silent leader after a sixth of its TTL, 1.7 s by default. Samples read low.
     */
    private static final long SLOW_MILLIS = 1_400;

    /** Without a quick commit, the period outlasts the pauses between the retries of clients. */
    private static final long MEMORY_MILLIS = 15_000;

    private final RecentPeak recent = new RecentPeak();
    private long lastCommitted;
    private boolean isSlow;
    private long firstMillis;
    private long lastMillis;

    /** Takes the commit index, and the age of the first entry after it. */
    void observe(long committed, long ageMillis, long nowMillis) {
        boolean wasQuick = recent.with(ageMillis) < SLOW_MILLIS / 2 && committed != lastCommitted;
        lastCommitted = committed;
        if (ageMillis >= SLOW_MILLIS) {
            firstMillis = isSlow ? firstMillis : nowMillis - ageMillis;
            lastMillis = nowMillis;
            isSlow = true;
        } else if (wasQuick || nowMillis - lastMillis > MEMORY_MILLIS) {
            isSlow = false;
        }
    }

    long lastedMillis() {
        return isSlow ? lastMillis - firstMillis : 0;
    }
}
