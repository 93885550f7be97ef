package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

/** A snapshot, and the heap after loading it, are linear in the claims and names of the state. */
class SnapshotSizeTest {
    private static final int SMALL = 1_000;
    private static final int LARGE = 10_000;

    /** Names with more digits, and hash tables that are less full, take a little more. */
    private static final double MAX_GROWTH = 1.15;

    private record Size(long bytes, long heap) {
        static Size of(BulkLog log) throws Exception {
            byte[] snapshot = log.snapshotBytes();
            return new Size(snapshot.length, FootprintTest.heapOf(BulkLog.load(snapshot)));
        }
    }

    /** The length of texts changes nothing about the growth. */
    @ParameterizedTest
    @Tag("long")
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*(LONG_NAME|METADATA|WIDE).*")
    void everyKindOfStateGrowsLinearly(Population population) throws Exception {
        tenTimesTheStateTakesTenTimesTheRoom(population);
    }

    @ParameterizedTest
    @EnumSource(names = {"MUTEXES", "READERS", "WAITERS"})
    void tenTimesTheStateTakesTenTimesTheRoom(Population population) throws Exception {
        assertThat(excessOfMany(population.name())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            names = {"MUTEXES", "READERS", "WAITERS", "HELD_SETS", "WAITING_SETS", "OPEN_LATCHES"})
    @Tag("long")
    void soDoesASnapshotOfFormat5(Population population) throws Exception {
        assertThat(excessOfMany(population, Snapshot.RECALLS_FORMAT)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"held", "waiting"})
    void aNameTakesNoMoreRoomInALargeSetThanInASmallOne(String sets) throws Exception {
        assertThat(excessOfLargeSets(sets)).isEmpty();
    }

    static List<String> excessOfMany(String population) throws Exception {
        return excessOfMany(Population.valueOf(population), Snapshot.LIFETIMES_FORMAT);
    }

    private static List<String> excessOfMany(Population population, int format) throws Exception {
        Size small = Size.of(population.build(format, SMALL));
        Size large = Size.of(population.build(format, LARGE));
        List<String> excess = new ArrayList<>();
        compare("bytes", small.bytes() * LARGE / SMALL, large.bytes(), excess);
        compare("heap", small.heap() * LARGE / SMALL, large.heap(), excess);
        return excess;
    }

    /** Compares sets of 4 and of 32 that have as many names in all. */
    static List<String> excessOfLargeSets(String sets) throws Exception {
        List<String> excess = new ArrayList<>();
        for (int format : List.of(Snapshot.RECALLS_FORMAT, Snapshot.LIFETIMES_FORMAT)) {
            Size small = sizeOfSets(format, 4, sets.equals("held"));
            Size large = sizeOfSets(format, Population.SET_SIZE, sets.equals("held"));
            compare("heap of format " + format, small.heap(), large.heap(), excess);
            // Older formats spell a set out in the record of each of its locks.
            if (format >= Snapshot.LIFETIMES_FORMAT) {
                compare("bytes of format " + format, small.bytes(), large.bytes(), excess);
            }
        }
        return excess;
    }

    private static Size sizeOfSets(int format, int setSize, boolean areHeld) throws Exception {
        BulkLog log = new BulkLog(format, Capacity.STANDARD);
        log.acquireAll(3_200 / setSize, at -> BulkLog.set(areHeld ? at + "/" : "a/", setSize, at));
        return Size.of(log);
    }

    private static void compare(String what, long expected, long actual, List<String> excess) {
        if (actual > MAX_GROWTH * expected) {
            excess.add(what + ": " + actual + " instead of about " + expected);
        }
    }
}
