package io.raftlock.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SnapshotFaultTest {
    private static final int HOLD_MILLIS = 18_000;

    private final FakeFacts facts = new FakeFacts();
    private SnapshotFault fault;
    private long nowMillis = 1;

    @BeforeEach
    void begin() {
        facts.applied = 100;
        facts.loaded = 90;
        facts.participates = false;
        fault = new SnapshotFault("n2", facts, HOLD_MILLIS, () -> () -> "killed");
    }

    private void run(long untilMillis) {
        for (; nowMillis <= untilMillis; nowMillis += 10) {
            fault.tick(nowMillis * 1_000_000);
        }
    }

    @Test
    void itEndsOnTimeIfTheSnapshotWasInstalled() {
        facts.loaded = 500;
        run(HOLD_MILLIS);
        assertThat(fault.isDone()).isTrue();
    }

    @Test
    void itWaitsForANodeThatStartsSlowly() {
        run(HOLD_MILLIS + 3_000);
        assertThat(fault.isDone()).isFalse();
        facts.loaded = 500;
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
