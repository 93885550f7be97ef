package io.raftlock.server.raft.group;

import static io.raftlock.server.raft.group.EntryPacing.FULL_BATCH_SIZE;
import static io.raftlock.server.raft.group.EntryPacing.MAX_LINGER_NANOS;
import static io.raftlock.server.raft.group.EntryPacing.MIN_CALLERS_TO_LINGER;
import static io.raftlock.server.raft.group.EntryPacing.MIN_LINGER_NANOS;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EntryPacingTest {
    private static final long NOW = Long.MAX_VALUE - 1;

    private final EntryPacing pacing = new EntryPacing(3);

    /** Whether commands are due of which one does more than join a queue. */
    private boolean isDue(int waiting, int inFlight, long nowNanos) {
        return pacing.isDue(waiting, inFlight, nowNanos, () -> true);
    }

    private boolean isDueIfAllQueue(int waiting, int inFlight, long nowNanos) {
        return pacing.isDue(waiting, inFlight, nowNanos, () -> false);
    }

    @Test
    void theFirstCommandIsDueAtOnce() {
        assertThat(isDue(1, 0, NOW)).isTrue();
    }

    @Test
    void whileAnEntryIsInFlightOnlyAFullOneIsDue() {
        assertThat(isDue(FULL_BATCH_SIZE - 1, 1, NOW)).isFalse();
        assertThat(isDue(FULL_BATCH_SIZE, 1, NOW)).isTrue();
        assertThat(isDue(FULL_BATCH_SIZE, 2, NOW)).isTrue();
        assertThat(isDue(10 * FULL_BATCH_SIZE, 3, NOW)).isFalse();
    }

    /** Settles an entry that was in flight for that long. */
    private void settledAfter(long nanos, int commands, int waiting) {
        pacing.appended(NOW - nanos);
        pacing.settled(commands, waiting, NOW);
    }

    @Test
    void callersThatComeBackShareAnEntry() {
        settledAfter(0, 10, 2);
        assertThat(isDue(11, 0, NOW + MIN_LINGER_NANOS - 1)).isFalse();
        assertThat(isDue(12, 0, NOW)).isTrue();
    }

    @Test
    void patienceIsAsLongAsTheLastEntryWasInFlight() {
        settledAfter(2 * MIN_LINGER_NANOS, MIN_CALLERS_TO_LINGER, 0);
        assertPatience(2 * MIN_LINGER_NANOS);
    }

    @Test
    void patienceHasLimits() {
        settledAfter(MIN_LINGER_NANOS - 1, MIN_CALLERS_TO_LINGER, 0);
        assertPatience(MIN_LINGER_NANOS);
        settledAfter(MAX_LINGER_NANOS + 1, MIN_CALLERS_TO_LINGER, 0);
        assertPatience(MAX_LINGER_NANOS);
    }

    private void assertPatience(long nanos) {
        assertThat(pacing.deadlineNanos(1, 0)).hasValue(NOW + nanos);
        assertThat(isDue(1, 0, NOW + nanos - 1)).isFalse();
        assertThat(isDue(1, 0, NOW + nanos)).isTrue();
    }

    @Test
    void manyCallersGetUpToTwiceAsLongToReturn() {
        settledAfter(1_000_000, 40, 0);
        assertPatience(1_600_000);

        settledAfter(1_000_000, 100, 0);
        assertPatience(2_000_000);
    }

    private void commitsTake(long nanos) {
        for (int entry = 0; entry < 100; entry++) {
            pacing.commitTook(nanos);
        }
        settledAfter(nanos, 20, 0);
    }

    @Test
    void withSlowCommitsASmallBatchWaitsForHalfACommitAtMost() {
        for (int inFlight = 0; inFlight < 3; inFlight++) {
            commitsTake(4_000_000);

            assertThat(isDue(1, inFlight, NOW)).isFalse();
            assertThat(pacing.deadlineNanos(1, inFlight)).hasValue(NOW + 2_000_000);
            assertThat(isDue(2, inFlight, NOW + 1_999_999)).isFalse();
            assertThat(isDue(2, inFlight, NOW + 2_000_000)).isTrue();
        }
    }

    @Test
    void slowCommitsNeitherSplitALargeBatchNorExceedTheEntriesInFlight() {
        commitsTake(4_000_000);

        assertThat(isDue(1, 3, NOW)).isFalse();
        assertThat(isDue(1, 3, NOW + 3_000_000)).isFalse();
        assertThat(pacing.deadlineNanos(1, 3)).isEmpty();
        assertThat(isDue(MIN_CALLERS_TO_LINGER, 0, NOW + 3_000_000)).isFalse();
    }

    @Test
    void oneStallDoesNotMakeFastCommitsOverlap() {
        commitsTake(500_000);
        pacing.commitTook(100_000_000);

        assertThat(isDue(1, 1, NOW)).isFalse();
        assertThat(isDue(1, 1, NOW + 100_000_000)).isFalse();
    }

    @Test
    void fewCallersAreNotWaitedFor() {
        settledAfter(0, MIN_CALLERS_TO_LINGER - 1, 0);
        assertThat(isDue(1, 0, NOW)).isTrue();
    }

    @Test
    void noMoreCallersAreWaitedForThanFillAnEntry() {
        settledAfter(0, 1_000, 1_000);
        assertThat(isDue(FULL_BATCH_SIZE, 0, NOW)).isTrue();
    }

    @Test
    void commandsThatOnlyQueueWaitForOneThatDoesMore() {
        settledAfter(0, 2, 0);
        assertThat(isDueIfAllQueue(1, 0, NOW)).isFalse();
        assertThat(isDueIfAllQueue(MIN_CALLERS_TO_LINGER - 1, 0, NOW + MIN_LINGER_NANOS - 1))
                .isFalse();
        assertThat(isDueIfAllQueue(1, 0, NOW + MIN_LINGER_NANOS)).isTrue();
        assertThat(isDue(1, 0, NOW)).isTrue();
    }

    @Test
    void manyCommandsThatOnlyQueueAreDueAtOnce() {
        settledAfter(0, 2, 0);
        assertThat(isDueIfAllQueue(MIN_CALLERS_TO_LINGER, 0, NOW)).isTrue();
    }

    @Test
    void aCommandThatOnlyQueuesIsDueAtOnceIfNothingWasSettledLately() {
        assertThat(isDueIfAllQueue(1, 0, NOW)).isTrue();
    }
}
