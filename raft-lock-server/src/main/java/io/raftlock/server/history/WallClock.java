package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.server.lock.Command;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Turns times of the cluster clock into times since the epoch. The cluster clock stops between
 * leaders, so each term has its own offset, which its leader announces in the log. The time at
 * which a node applies an entry plays no part. Owned by the history thread.
 */
final class WallClock {
    private static final long UNKNOWN = Long.MIN_VALUE;
    private static final int MAX_OFFSETS = 512;

    /** Each offset holds after its key, up to and including the next key. */
    private final TreeMap<Long, Long> offsets = new TreeMap<>();

    WallClock(List<Checkpoint.Offset> saved) {
        saved.forEach(each -> offsets.put(each.afterMillis(), each.offsetMillis()));
    }

    /** The entries after that time are of a later term. */
    void termEnded(long clockMillis) {
        offsets.putIfAbsent(clockMillis, UNKNOWN);
        trim();
    }

    void learn(Command.AnnounceClock clock) {
        offsets.tailMap(clock.afterMillis()).clear();
        offsets.put(clock.afterMillis(), clock.offsetMillis());
        trim();
    }

    private void trim() {
        if (offsets.size() > MAX_OFFSETS) {
            offsets.remove(offsets.firstKey());
        }
    }

    boolean isExact(long clockMillis) {
        Map.Entry<Long, Long> own = offsets.lowerEntry(clockMillis);
        return own != null && own.getValue() != UNKNOWN;
    }

    /** Returns the time since the epoch, or 0 if the time is 0 or no offset is known. */
    long toEpoch(long clockMillis) {
        if (clockMillis == 0) {
            return 0;
        }
        if (isExact(clockMillis)) {
            return clockMillis + offsets.lowerEntry(clockMillis).getValue();
        }
        // Offsets only grow, so that of a later term gives the latest possible time.
        for (Map<Long, Long> others :
                List.of(offsets.tailMap(clockMillis), offsets.descendingMap())) {
            for (long offset : others.values()) {
                if (offset != UNKNOWN) {
                    return clockMillis + offset;
                }
            }
        }
        return 0;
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

    List<Checkpoint.Offset> saved() {
        return offsets.entrySet().stream()
                .map(each -> new Checkpoint.Offset(each.getKey(), each.getValue()))
                .toList();
    }
}
