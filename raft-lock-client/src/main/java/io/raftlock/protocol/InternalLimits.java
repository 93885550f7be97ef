package io.raftlock.protocol;

import java.util.List;
import java.util.stream.Gatherers;

/**
 * Page sizes and caps on which correctness must not depend. The simulation tests check this by
 * using tiny values.
 *
 * @param waitsPerKeepAlive the maximum number of queued acquires that one keep-alive asks about
 * @param recallsPerKeepAlive the maximum number of recalls that the response to a keep-alive
 *     repeats
 * @param deferredTries the maximum number of non-waiting acquires that the leader holds back while
 *     it recalls their locks from the clients that cache them
 * @param expiries the maximum number of session expiries that the leader proposes per tick; also
 *     the maximum number of hold expiries that the leader has in flight
 * @param cachedLocks the maximum number of locks that one client caches
 */
public record InternalLimits(
        int waitsPerKeepAlive,
        int recallsPerKeepAlive,
        int deferredTries,
        int expiries,
        int cachedLocks) {
    public static final InternalLimits STANDARD =
            new InternalLimits(ProtocolLimits.MAX_PENDING_PER_KEEP_ALIVE, 128, 1_024, 512, 10_000);

    /**
     * The number of forced releases that the cluster remembers for a session. Part of the log
     * format.
     */
    public static final int FORCED_RELEASES_KEPT = 128;

    /** Splits request numbers into pages, one for each keep-alive. There is at least one page. */
    public List<List<Long>> pages(List<Long> numbers) {
        return numbers.isEmpty()
                ? List.of(List.of())
                : numbers.stream().gather(Gatherers.windowFixed(waitsPerKeepAlive)).toList();
    }
}
