package io.raftlock.server.history;

import io.raftlock.protocol.LockActivity;
import io.raftlock.protocol.LockActivity.Measure;
import io.raftlock.protocol.LockName;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * Counts the activity of locks, or of groups of locks, over a sliding window, with one table per
 * time slice. A full table keeps only the busiest locks by each {@link Measure}, so counts can be
 * too low but never too high. Owned by the history thread.
 */
final class BusyLocks {
    static final long WINDOW_MILLIS = 300_000;
    static final int MAX_NAMES = 1_024;

    /** The maximum number of locks kept for each measure when a table is pruned. */
    static final int KEPT_NAMES = 128;

    private static final long SLICE_MILLIS = 30_000;

    /** A table for each slice of the window, by the time at which the slice begins. */
    private final TreeMap<Long, Map<String, Counts>> slices = new TreeMap<>();

    private final UnaryOperator<String> grouping;

    private static final class Counts {
        long grants;
        long failedTries;
        long waitedMillis;

        /**
         * What all counted names start with. Rights are prefixes, so it decides who sees the
         * counts.
         */
        String commonPrefix;

        Counts(String name) {
            commonPrefix = name;
        }

        void include(String name) {
            if (!name.startsWith(commonPrefix)) {
                commonPrefix =
                        commonPrefix.substring(
                                0, Arrays.mismatch(name.toCharArray(), commonPrefix.toCharArray()));
            }
        }

        LockActivity toActivity(String group) {
            return new LockActivity(new LockName(group), grants, failedTries, waitedMillis);
        }
    }

    /**
     * Creates counters that add up all locks whose names {@code grouping} maps to the same text.
     */
    BusyLocks(UnaryOperator<String> grouping) {
        this.grouping = grouping;
    }

    /** Counts the grants and failed tries of an entry that was appended at {@code atMillis}. */
    void count(AppliedEntry entry, long atMillis, long nowMillis) {
        if (atMillis > nowMillis - WINDOW_MILLIS) {
            Map<String, Counts> table = table(Math.min(atMillis, nowMillis), nowMillis);
            entry.grantedLocks.forEach(name -> counts(table, name).grants++);
            entry.failedTries.forEach(name -> counts(table, name).failedTries++);
        }
    }

    /** Adds to a lock's total waiting time. */
    void addWaitingTime(LockName name, long millis, long nowMillis) {
        counts(table(nowMillis, nowMillis), name).waitedMillis += millis;
    }

    private Map<String, Counts> table(long atMillis, long nowMillis) {
        long start = atMillis - atMillis % SLICE_MILLIS;
        Map<String, Counts> table = slices.get(start);
        if (table == null) {
            dropStaleSlices(nowMillis);
            table = new HashMap<>();
            slices.put(start, table);
        }
        return table;
    }

    /**
     * Drops the slices before the window, and any in the future in case the wall clock was set
     * back.
     */
    private void dropStaleSlices(long nowMillis) {
        slices.headMap(nowMillis - WINDOW_MILLIS - SLICE_MILLIS, true).clear();
        slices.tailMap(nowMillis, false).clear();
    }

    private Counts counts(Map<String, Counts> table, LockName name) {
        String group = grouping.apply(name.value());
        Counts counts = table.get(group);
        if (counts == null) {
            if (table.size() >= MAX_NAMES) {
                prune(table);
            }
            counts = new Counts(name.value());
            table.put(group, counts);
        }
        counts.include(name.value());
        return counts;
    }

    private static void prune(Map<String, Counts> table) {
        long grants = threshold(table, each -> each.grants);
        long failedTries = threshold(table, each -> each.failedTries);
        long waitedMillis = threshold(table, each -> each.waitedMillis);
        table.values()
                .removeIf(
                        each ->
                                each.grants <= grants
                                        && each.failedTries <= failedTries
                                        && each.waitedMillis <= waitedMillis);
    }

    /** Returns a value that at most {@link #KEPT_NAMES} of the counts exceed by this measure. */
    private static long threshold(Map<String, Counts> table, ToLongFunction<Counts> measure) {
        long[] values = table.values().stream().mapToLong(measure).sorted().toArray();
        return values[values.length - 1 - KEPT_NAMES];
    }

    /** Ranks the groups whose common prefix passes the filter. */
    List<LockActivity> top(Predicate<String> filter, Measure measure, int limit, long nowMillis) {
        dropStaleSlices(nowMillis);
        Map<String, Counts> sums = new HashMap<>();
        for (Map<String, Counts> table : slices.values()) {
            table.forEach(
                    (name, counts) -> {
                        Counts sum =
                                sums.computeIfAbsent(name, none -> new Counts(counts.commonPrefix));
                        sum.include(counts.commonPrefix);
                        sum.grants += counts.grants;
                        sum.failedTries += counts.failedTries;
                        sum.waitedMillis += counts.waitedMillis;
                    });
        }
        return sums.entrySet().stream()
                .filter(sum -> filter.test(sum.getValue().commonPrefix))
                .map(sum -> sum.getValue().toActivity(sum.getKey()))
                .filter(lock -> measure.of(lock) > 0)
                .sorted(measure.highestFirst())
                .limit(limit)
                .toList();
    }
}
