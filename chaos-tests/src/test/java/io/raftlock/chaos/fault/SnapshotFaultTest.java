package io.raftlock.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SnapshotFaultTest {
    private static final int HOLD_MILLIS = 18_000;

    private long loaded = 90;
    private long nowMillis = 1;

    private final NodeFacts facts =
            new NodeFacts() {
                @Override
                public long appliedIndex(String node) {
                    return 100;
                }

                @Override
                public boolean hasParticipated(String node, long sinceNanos) {
                    return false;
                }

                @Override
                public boolean knowsLeader(String node) {
                    return true;
                }

                @Override
                public long loadedSnapshot(String node) {
                    return loaded;
                }
            };

    private final SnapshotFault fault =
            new SnapshotFault("n2", facts, HOLD_MILLIS, () -> () -> "killed");

    private void run(long untilMillis) {
        for (; nowMillis <= untilMillis; nowMillis += 10) {
            fault.tick(nowMillis * 1_000_000);
        }
    }

    @Test
    void itEndsOnTimeIfTheSnapshotWasInstalled() {
        loaded = 500;
        run(HOLD_MILLIS);
        assertThat(fault.isDone()).isTrue();
    }

    @Test
    void itWaitsForANodeThatStartsSlowly() {
        run(HOLD_MILLIS + 3_000);
        assertThat(fault.isDone()).isFalse();
        loaded = 500;
        run(HOLD_MILLIS + 4_000);
        assertThat(fault.isDone()).isTrue();
        assertThat(fault.end())
                .isEqualTo("stopped at entry 100 and installed a snapshot of entry 500");
    }

    @Test
    void itGivesUpWithoutProofAfterTenMoreSeconds() {
        run(HOLD_MILLIS + 9_000);
        assertThat(fault.isDone()).isFalse();
        run(HOLD_MILLIS + 11_000);
        assertThat(fault.isDone()).isTrue();
        assertThat(fault.end()).isEmpty();
    }
}
