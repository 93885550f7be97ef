package io.raftlock.server.raft.progress;

/**
 * Measures how long commits have been slower than the client timeout. During such a period the log
 * still advances, but mostly with retries, and clients may never receive their grants.
 */
final class SlowCommits {
    /**
     * The commit time that counts as slow. A client abandons a silent leader after a sixth of its
     * session's TTL, 1.7 s by default. This threshold is a little lower, because sampling
     * underestimates delays.
     */
    private static final long SLOW_MILLIS = 1_400;

    /**
     * How long a slow period continues after the last slow sample, unless a fast commit ends the
     * period earlier. This is longer than the pause between client retries.
     */
    private static final long LINGER_MILLIS = 15_000;

    private final RecentPeak recentAges = new RecentPeak();
    private long lastCommitIndex;
    private boolean isSlow;
    private long slowSinceMillis;
    private long lastSlowMillis;

    /** Records the commit index and the age of the oldest uncommitted entry. */
    void observe(long commitIndex, long ageMillis, long nowMillis) {
        boolean sawFastCommit =
                recentAges.addAndGetPeak(ageMillis) < SLOW_MILLIS / 2
                        && commitIndex != lastCommitIndex;
        lastCommitIndex = commitIndex;
        if (ageMillis >= SLOW_MILLIS) {
            slowSinceMillis = isSlow ? slowSinceMillis : nowMillis - ageMillis;
            lastSlowMillis = nowMillis;
            isSlow = true;
        } else if (sawFastCommit || nowMillis - lastSlowMillis > LINGER_MILLIS) {
            isSlow = false;
        }
    }

    /** Returns the length of the current slow period, or 0 if commits are not slow. */
    long slowPeriodMillis() {
        return isSlow ? lastSlowMillis - slowSinceMillis : 0;
    }
}
