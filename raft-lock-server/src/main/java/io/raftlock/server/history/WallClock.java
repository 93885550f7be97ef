package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.server.lock.Command;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Converts cluster times to wall-clock (Unix epoch) times. The cluster clock stops between leaders,
 * so each term has its own offset, which its leader announces in the log. The time at which a node
 * applies an entry plays no part. Owned by the history thread.
 */
final class WallClock {
    private static final long UNKNOWN = Long.MIN_VALUE;
    private static final int MAX_OFFSETS = 512;

    /**
     * The offsets by cluster time. Each applies after its key, up to and including the next key.
     */
    private final TreeMap<Long, Long> offsets = new TreeMap<>();

    WallClock(List<Checkpoint.Offset> savedOffsets) {
        savedOffsets.forEach(each -> offsets.put(each.afterMillis(), each.offsetMillis()));
    }

    /**
     * Records that a term ended at the given cluster time, so that its offset does not apply to
     * later times.
     */
    void termEnded(long clockMillis) {
        offsets.putIfAbsent(clockMillis, UNKNOWN);
        trim();
    }

    void applyAnnouncement(Command.AnnounceClock clock) {
        offsets.tailMap(clock.afterMillis()).clear();
        offsets.put(clock.afterMillis(), clock.offsetMillis());
        trim();
    }

    private void trim() {
        if (offsets.size() > MAX_OFFSETS) {
            offsets.pollFirstEntry();
        }
    }

    /** Returns whether the offset for the given cluster time is known rather than estimated. */
    private boolean isExact(long clockMillis) {
        Map.Entry<Long, Long> offset = offsets.lowerEntry(clockMillis);
        return offset != null && offset.getValue() != UNKNOWN;
    }

    /**
     * Converts a cluster time to epoch milliseconds. Returns 0 if the cluster time is 0 or no
     * offset is known.
     */
    long toEpoch(long clockMillis) {
        if (clockMillis == 0) {
            return 0;
        }
        if (isExact(clockMillis)) {
            return clockMillis + offsets.lowerEntry(clockMillis).getValue();
        }
        // Estimate with the next known offset, or else with the newest one. Offsets only grow, so a
        // later term's offset gives the latest possible time.
        for (Map<Long, Long> candidates :
                List.of(offsets.tailMap(clockMillis), offsets.descendingMap())) {
            for (long offset : candidates.values()) {
                if (offset != UNKNOWN) {
                    return clockMillis + offset;
                }
            }
        }
        return 0;
    }

    /**
     * Returns a cluster time before which the wall clock never showed the given time or a later
     * one. It may have been set back since, so later cluster times can have earlier wall-clock
     * times.
     */
    long firstReaching(long epochMillis) {
        long startMillis = 1;
        for (long endMillis : offsets.tailMap(startMillis).keySet()) {
            if (toEpoch(endMillis) >= epochMillis) {
                break;
            }
            startMillis = endMillis + 1;
        }
        long startEpochMillis = toEpoch(startMillis);
        return startEpochMillis == 0
                ? 0
                : startMillis + Math.max(0, epochMillis - startEpochMillis);
    }

    HoldRecord toEpoch(HoldRecord hold) {
        boolean isEstimated =
                Stream.of(hold.beganMillis(), hold.endedMillis())
                        .anyMatch(time -> time != 0 && !isExact(time));
        return hold.withTimes(
                toEpoch(hold.beganMillis()), toEpoch(hold.endedMillis()), isEstimated);
    }

    HistoryGap toEpoch(HistoryGap gap) {
        return new HistoryGap(
                gap.kind(),
                gap.afterPosition(),
                gap.lastPosition(),
                toEpoch(gap.fromMillis()),
                toEpoch(gap.toMillis()),
                gap.count());
    }

    List<Checkpoint.Offset> offsetsToSave() {
        return offsets.entrySet().stream()
                .map(each -> new Checkpoint.Offset(each.getKey(), each.getValue()))
                .toList();
    }
}
