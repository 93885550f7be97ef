package io.raftlock.protocol;

import io.raftlock.protocol.HistoryGap.Kind;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Fills the gaps in the leader's lock history from other nodes. Each node records holds as it
 * applies the log, so a node that was down may lack records that the others have.
 */
public final class HistoryPages {
    private HistoryPages() {}

    /**
     * Returns the addresses of the nodes that may be able to fill the page's unrecorded ranges;
     * empty if the page has no such range.
     */
    public static List<String> nodesToAsk(Response.History page) {
        return unrecordedGaps(page).isEmpty() ? List.of() : page.otherNodes();
    }

    /**
     * Merges another node's response to the same request into the page. A response that is not a
     * history page is ignored.
     *
     * @param maxEndedHolds the maximum number of ended holds in the result
     */
    public static Response.History complete(
            Response.History page, Response response, int maxEndedHolds) {
        if (!(response instanceof Response.History other) || !fillsGap(other, page)) {
            return page;
        }
        // Each node has searched back only as far as its own cursor, so stop at the newer cursor.
        HoldRecord.Id cursor = Collections.max(List.of(page.cursor(), other.cursor()));
        TreeMap<HoldRecord.Id, HoldRecord> endedHolds = new TreeMap<>(Collections.reverseOrder());
        for (HoldRecord hold : Stream.of(page, other).flatMap(p -> p.holds().stream()).toList()) {
            if (hold.outcome() != HoldRecord.Outcome.HELD && hold.id().compareTo(cursor) >= 0) {
                endedHolds.merge(hold.id(), hold, HistoryPages::preferExactTimes);
            }
        }
        List<HoldRecord> holds = new ArrayList<>(page.holds());
        holds.removeIf(hold -> hold.outcome() != HoldRecord.Outcome.HELD);
        for (HoldRecord hold : other.holds()) {
            // A query by token also returns the lock's next hold. If only the other node recorded
            // the hold with that token, the page lacks the next hold too. That hold may not have
            // ended yet, in which case it is added here.
            if (hold.outcome() == HoldRecord.Outcome.HELD
                    && other.position() >= page.position()
                    && isNewerThanPage(hold, page)) {
                holds.add(hold);
            }
        }
        // The extra hold that a query by token returns may take a page over the maximum.
        int limit = Math.max(maxEndedHolds, page.holds().size());
        endedHolds.values().stream().limit(limit).forEach(holds::add);
        return new Response.History(
                page.nodeId(),
                page.nowMillis(),
                page.position(),
                holds,
                mergeGaps(page, other),
                endedHolds.size() > limit ? holds.getLast().id() : cursor,
                page.otherNodes());
    }

    /**
     * Returns the first page of a search, with the unrecorded ranges of a later page added. The
     * later page can have more gaps, if a node that helped to fill the first page has stopped
     * responding.
     */
    public static Response.History withGapsOf(Response.History first, Response.History later) {
        List<HistoryGap> gaps = new ArrayList<>(first.gaps());
        for (HistoryGap gap : unrecordedGaps(later)) {
            if (unrecordedGaps(first).stream().noneMatch(knownGap -> knownGap.contains(gap))) {
                gaps.removeIf(knownGap -> knownGap.kind() == gap.kind() && gap.contains(knownGap));
                gaps.add(gap);
            }
        }
        return new Response.History(
                first.nodeId(),
                first.nowMillis(),
                first.position(),
                first.holds(),
                gaps,
                first.cursor(),
                first.otherNodes());
    }

    /** Whether the page contains neither this hold nor a current or later hold of its lock. */
    private static boolean isNewerThanPage(HoldRecord currentHold, Response.History page) {
        return page.holds().stream()
                .filter(hold -> hold.name().equals(currentHold.name()))
                .allMatch(
                        hold ->
                                hold.outcome() != HoldRecord.Outcome.HELD
                                        && hold.token() < currentHold.token());
    }

    private static HoldRecord preferExactTimes(HoldRecord first, HoldRecord second) {
        return first.isEstimated() && !second.isEstimated() ? second : first;
    }

    private static boolean fillsGap(Response.History other, Response.History page) {
        return !unrecordedByBoth(page, other).equals(unrecordedGaps(page));
    }

    private static List<HistoryGap> mergeGaps(Response.History page, Response.History other) {
        List<HistoryGap> pageGaps = unrecordedGaps(page);
        Map<Kind, HistoryGap> gapsByKind = new EnumMap<>(Kind.class);
        Stream.concat(
                        page.gaps().stream(),
                        other.gaps().stream()
                                .filter(gap -> pageGaps.stream().anyMatch(gap::overlaps)))
                .filter(gap -> gap.kind() != Kind.NOT_RECORDED)
                .forEach(
                        gap ->
                                gapsByKind.merge(
                                        gap.kind(),
                                        gap,
                                        (a, b) -> a.span(b, Math.max(a.count(), b.count()))));
        return Stream.concat(unrecordedByBoth(page, other).stream(), gapsByKind.values().stream())
                .toList();
    }

    private static List<HistoryGap> unrecordedByBoth(
            Response.History page, Response.History other) {
        List<HistoryGap> otherGaps = new ArrayList<>(unrecordedGaps(other));
        // A follower may lag, and has recorded nothing beyond its position.
        otherGaps.add(new HistoryGap(Kind.NOT_RECORDED, other.position(), Long.MAX_VALUE, 0, 0, 0));
        List<HistoryGap> commonGaps = new ArrayList<>();
        for (HistoryGap pageGap : unrecordedGaps(page)) {
            for (HistoryGap otherGap : otherGaps) {
                if (pageGap.overlaps(otherGap)) {
                    commonGaps.add(pageGap.intersection(otherGap));
                }
            }
        }
        return commonGaps;
    }

    private static List<HistoryGap> unrecordedGaps(Response.History page) {
        return page.gaps().stream().filter(gap -> gap.kind() == Kind.NOT_RECORDED).toList();
    }
}
