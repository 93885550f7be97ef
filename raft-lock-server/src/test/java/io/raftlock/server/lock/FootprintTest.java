package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.EnumSet;
import java.util.Set;

/** The estimate of the heap, against the objects that the state consists of. */
class FootprintTest {
    /** Hash tables have just grown at this size, and so take most for each entry. */
    private static final int COUNT = 1_537;

    private static final Set<Population> PLAIN_MUTEXES =
            EnumSet.range(Population.MUTEXES, Population.MUTEXES_WITH_WIDE_CHARACTERS);

    @ParameterizedTest
    @EnumSource(Population.class)
    void theEstimateCoversTheHeapWithoutBeingFarAboveIt(Population population) throws Exception {
        BulkLog log = population.build(Snapshot.LIFETIMES_FORMAT, COUNT);
        long estimate = log.machine().footprintBytes();
        long live = heapOf(log.machine());
        LockStateMachine restarted = BulkLog.load(log.snapshotBytes());
        long loaded = heapOf(restarted);

        assertThat(restarted.footprintBytes()).as("after a restart").isEqualTo(estimate);
        assertThat(estimate).as("against the live heap").isGreaterThanOrEqualTo(live);
        assertThat(estimate).as("against the loaded heap").isGreaterThanOrEqualTo(loaded);
        assertThat((double) estimate / Math.max(live, loaded))
                .isLessThan(PLAIN_MUTEXES.contains(population) ? 1.3 : 2);

        endEverything(log);
        assertThat(log.machine().footprintBytes()).as("at the end").isZero();
    }

    @Test
    void theHeapIsMeasuredAsHotSpotLaysItOut() {
        assertThat(HeapSize.of(new long[3])).isEqualTo(40);
        assertThat(HeapSize.of("123456789")).isEqualTo(24 + 32);
        String shared = "1";
        assertThat(HeapSize.of(new Object[] {shared, shared, null})).isEqualTo(32 + 24 + 24);
    }

    /** Returns the heap beyond that of an empty state machine. */
    static long heapOf(LockStateMachine machine) {
        return HeapSize.of(machine) - HeapSize.of(new LockStateMachine());
    }

    private static void endEverything(BulkLog log) {
        log.closeAll();
        Population.expireHolds(log);
        log.applyAll(10, at -> new Command.Stamp());
    }
}
