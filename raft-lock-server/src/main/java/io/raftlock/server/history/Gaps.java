package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HistoryGap.Kind;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The ranges of the Raft log whose holds are partly or wholly missing from the lock history. Times
 * are on the cluster clock. Gaps are merged to bound their number, so they may overstate what is
 * missing but never understate it. Owned by the history thread.
 */
final class Gaps {
    static final int MAX_PER_KIND = 32;

    /**
     * Two {@link Kind#COUNTED} gaps are merged if they are closer than this. Such gaps stand for
     * holds that were counted but not stored.
     */
    private static final long MERGE_DISTANCE_MILLIS = 60_000;

    private final Map<Kind, List<HistoryGap>> byKind = new EnumMap<>(Kind.class);

    Gaps(List<HistoryGap> savedGaps) {
        savedGaps.forEach(gap -> ofKind(gap.kind()).add(gap));
    }

    /** Adds a gap, which must not end before any existing gap of its kind. */
    void add(HistoryGap gap) {
        List<HistoryGap> gaps = ofKind(gap.kind());
        gaps.add(gap);
        int last = gaps.size() - 1;
        if (last > 0 && shouldMerge(gaps.get(last - 1), gap)) {
            mergeWithNext(gaps, last - 1);
        } else if (gaps.size() > MAX_PER_KIND) {
            mergeWithNext(gaps, closest(gaps));
        }
    }

    private static boolean shouldMerge(HistoryGap earlier, HistoryGap later) {
        return later.afterPosition() <= earlier.lastPosition()
                || (later.kind() == Kind.COUNTED
                        && later.fromMillis() - earlier.toMillis() < MERGE_DISTANCE_MILLIS);
    }

    /** Returns the index of the gap that is closest in time to its successor. */
    private static int closest(List<HistoryGap> gaps) {
        int closest = 0;
        for (int index = 1; index < gaps.size() - 1; index++) {
            closest = distance(gaps, index) < distance(gaps, closest) ? index : closest;
        }
        return closest;
    }

    private static long distance(List<HistoryGap> gaps, int index) {
        return gaps.get(index + 1).fromMillis() - gaps.get(index).toMillis();
    }

    private static void mergeWithNext(List<HistoryGap> gaps, int index) {
        HistoryGap later = gaps.remove(index + 1);
        gaps.set(index, gaps.get(index).span(later, gaps.get(index).count() + later.count()));
    }

    @Nullable HistoryGap last(Kind kind) {
        List<HistoryGap> gaps = ofKind(kind);
        return gaps.isEmpty() ? null : gaps.getLast();
    }

    List<HistoryGap> all() {
        return byKind.values().stream().flatMap(List::stream).toList();
    }

    private List<HistoryGap> ofKind(Kind kind) {
        return byKind.computeIfAbsent(kind, absentKind -> new ArrayList<>());
    }
}
