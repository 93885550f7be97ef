package io.raftlock.server.raft.progress;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Remembers when a log reached each position, in order to tell the age of a backlog. */
final class Timeline {
    /**
     * The number of samples kept. With five samples a second, ages of up to 13 minutes are exact,
     * and greater ages are underestimated.
     */
    private static final int MAX_SAMPLES = 4_096;

    private final NavigableMap<Long, Long> reachedMillisByIndex = new TreeMap<>();

    /** Records the last log index, which may decrease. */
    void recordLastIndex(long index, long nowMillis) {
        reachedMillisByIndex.tailMap(index, false).clear();
        reachedMillisByIndex.putIfAbsent(index, nowMillis);
        if (reachedMillisByIndex.size() > MAX_SAMPLES) {
            reachedMillisByIndex.pollFirstEntry();
        }
    }

    /** Returns the age of the first entry after {@code index}, or 0 if there is none. */
    long ageAfter(long index, long nowMillis) {
        Map.Entry<Long, Long> next = reachedMillisByIndex.higherEntry(index);
        return next == null ? 0 : Math.max(0, nowMillis - next.getValue());
    }

    /**
     * Records the last log index, forgets the entries up to {@code completedIndex}, and returns the
     * age of the oldest remaining one.
     */
    long backlogAge(long completedIndex, long lastIndex, long nowMillis) {
        recordLastIndex(lastIndex, nowMillis);
        reachedMillisByIndex.headMap(completedIndex, true).clear();
        return ageAfter(completedIndex, nowMillis);
    }
}
