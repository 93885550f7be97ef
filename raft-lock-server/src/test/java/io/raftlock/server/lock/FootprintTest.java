package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The estimate of the heap, against the objects that the state consists of. */
class FootprintTest {
    /** Hash tables have just grown at this size, and so take most for each entry. */
    private static final int COUNT = 1_537;

    private static final long EMPTY_BYTES = HeapSize.of(new LockStateMachine());

    private static final Set<Population> PLAIN_MUTEXES =
            EnumSet.range(Population.MUTEXES, Population.MUTEXES_WITH_WIDE_CHARACTERS);

    @ParameterizedTest
    @EnumSource(Population.class)
    void theEstimateCoversTheHeapWithoutBeingFarAboveIt(Population population) throws Exception {
        assertThat(misestimates(population.name())).isEmpty();
    }

    static List<String> misestimates(String name) throws Exception {
        Population population = Population.valueOf(name);
        BulkLog log = population.build(Snapshot.DISCARDS_FORMAT, COUNT);
        long estimate = log.machine().footprintBytes();
        long live = heapOf(log.machine());
        LockStateMachine restarted = BulkLog.load(log.snapshotBytes());
        long loaded = heapOf(restarted);
        assertThat(restarted.footprintBytes()).as("after a restart").isEqualTo(estimate);
        endEverything(log);
        assertThat(log.machine().footprintBytes()).as("at the end").isZero();

        List<String> wrong = new ArrayList<>();
        if (estimate < live) {
            wrong.add("below the live heap: " + estimate + " for " + live);
        }
        if (estimate < loaded) {
            wrong.add("below the loaded heap: " + estimate + " for " + loaded);
        }
        long heap = Math.max(live, loaded);
        if (estimate > heap * (PLAIN_MUTEXES.contains(population) ? 1.3 : 2)) {
            wrong.add("far above the heap: " + estimate + " for " + heap);
        }
        return wrong;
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
        return HeapSize.of(machine) - EMPTY_BYTES;
    }

    private static void endEverything(BulkLog log) {
        log.closeAll();
        Population.expireHolds(log);
        log.finishDeferredWork();
    }
}
