package io.raftlock.server.raft.progress;

/**
 * Measures how long commits have been slower than the client timeout. The log still advances then,
 * but mostly with retries, and clients may never receive their grants.
 */
final class SlowCommits {
    /**
     * Just below the time after which a client abandons a silent leader (a sixth of its TTL, 1.7 s
     * by default), because sampling underestimates delays.
     */
    private static final long SLOW_MILLIS = 1_400;

    /**
     * How long a slow period persists unless a fast commit ends it. Longer than the pause between
     * client retries.
     */
    private static final long LINGER_MILLIS = 15_000;

    private final RecentPeak recent = new RecentPeak();
    private long lastCommitted;
    private boolean isSlow;
    private long firstMillis;
    private long lastMillis;

    /** Records the commit index and the age of the oldest uncommitted entry. */
    void observe(long committed, long ageMillis, long nowMillis) {
        boolean wasQuick = recent.with(ageMillis) < SLOW_MILLIS / 2 && committed != lastCommitted;
        lastCommitted = committed;
        if (ageMillis >= SLOW_MILLIS) {
            firstMillis = isSlow ? firstMillis : nowMillis - ageMillis;
            lastMillis = nowMillis;
            isSlow = true;
        } else if (wasQuick || nowMillis - lastMillis > LINGER_MILLIS) {
            isSlow = false;
        }
    }

    long lastedMillis() {
        return isSlow ? lastMillis - firstMillis : 0;
    }
}
