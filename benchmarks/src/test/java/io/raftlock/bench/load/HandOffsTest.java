package io.raftlock.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.raftlock.bench.peer.PeerCycle;
import io.raftlock.bench.peer.PeerLock;

import org.junit.jupiter.api.Test;

import java.util.concurrent.locks.ReentrantLock;

class HandOffsTest {
    private final Meter meter = new Meter();
    private final HandOffs handOffs = new HandOffs(meter);

    /** Each has a lock of its own, so nothing keeps them apart. */
    private final PeerCycle first = handOffs.timed(PeerLock.of(new ReentrantLock()));

    private final PeerCycle second = handOffs.timed(PeerLock.of(new ReentrantLock()));

    @Test
    void aSecondHolderFailsTheRun() throws Exception {
        first.run(() -> {});
        second.run(() -> {});
        assertThat(meter.failure()).isEmpty();
        first.run(() -> assertDoesNotThrow(() -> second.run(() -> {})));
        assertThat(meter.failure().orElseThrow()).hasMessage("two callers hold the lock at once");
    }

    @Test
    void aWaitThatEndsAfterTheMeasurementCountsButNoneOfTheWarmUp() {
        meter.waited(900);
        meter.startMeasuring();
        meter.waited(5);
        meter.endMeasuring();
        meter.waited(700);
        assertThat(meter.measurement().longestWaitNanos()).isEqualTo(700);
    }
}
