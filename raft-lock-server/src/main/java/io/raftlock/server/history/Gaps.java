package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HistoryGap.Kind;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * What the store lacks, in times of the cluster clock. To stay bounded it joins gaps, so it may
 * report too much but never too little. Owned by the history thread.
 */
final class Gaps {
    static final int MAX_PER_KIND = 32;

    /** Counts that are closer together than this make one gap. */
    private static final long JOINED_MILLIS = 60_000;

    private final Map<Kind, List<HistoryGap>> byKind = new EnumMap<>(Kind.class);

    Gaps(List<HistoryGap> saved) {
        saved.forEach(gap -> of(gap.kind()).add(gap));
    }

    /** Adds a gap that ends no earlier than the others of its kind. */
    void add(HistoryGap gap) {
        List<HistoryGap> gaps = of(gap.kind());
        gaps.add(gap);
        int last = gaps.size() - 1;
        if (last > 0 && continues(gaps.get(last - 1), gap)) {
            join(gaps, last - 1);
        } else if (gaps.size() > MAX_PER_KIND) {
            join(gaps, closest(gaps));
        }
    }

    private static boolean continues(HistoryGap earlier, HistoryGap later) {
        return later.afterPosition() <= earlier.lastPosition()
                || (later.kind() == Kind.COUNTED
                        && later.fromMillis() - earlier.toMillis() < JOINED_MILLIS);
    }

    /** Returns the gap with the least time before the next. */
    private static int closest(List<HistoryGap> gaps) {
        int closest = 0;
        for (int at = 1; at < gaps.size() - 1; at++) {
            closest = distance(gaps, at) < distance(gaps, closest) ? at : closest;
        }
        return closest;
    }

    private static long distance(List<HistoryGap> gaps, int at) {
        return gaps.get(at + 1).fromMillis() - gaps.get(at).toMillis();
    }

    private static void join(List<HistoryGap> gaps, int at) {
        HistoryGap later = gaps.remove(at + 1);
        gaps.set(at, gaps.get(at).span(later, gaps.get(at).count() + later.count()));
    }

    @Nullable HistoryGap last(Kind kind) {
        List<HistoryGap> gaps = of(kind);
        return gaps.isEmpty() ? null : gaps.get(gaps.size() - 1);
    }

    List<HistoryGap> all() {
        return byKind.values().stream().flatMap(List::stream).toList();
    }

    private List<HistoryGap> of(Kind kind) {
        return byKind.computeIfAbsent(kind, none -> new ArrayList<>());
    }
}
