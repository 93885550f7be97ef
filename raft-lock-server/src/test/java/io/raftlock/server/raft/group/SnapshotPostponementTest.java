package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class SnapshotPostponementTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final SnapshotPostponement hold = new SnapshotPostponement();

    @Test
    void snapshotsWaitUntilShortlyAfterTheFollowerHasCaughtUp() {
        assertThat(hold.shouldPostpone(false, 7, 0)).isFalse();
        assertThat(hold.shouldPostpone(true, 7, 60 * SECOND)).isTrue();
        assertThat(hold.shouldPostpone(false, 7, 61 * SECOND)).isTrue();
        assertThat(hold.shouldPostpone(false, 7, 63 * SECOND)).isFalse();
    }

    @Test
    void aFollowerThatNeverCatchesUpOnlyDelaysEachSnapshot() {
        long longest = SnapshotPostponement.MAX_POSTPONEMENT.toNanos();
        assertThat(hold.shouldPostpone(true, 7, 0)).isTrue();
        assertThat(hold.shouldPostpone(true, 7, longest)).isFalse();
        assertThat(hold.shouldPostpone(true, 8, longest + SECOND)).isTrue();
    }
}
