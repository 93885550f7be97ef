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
 * Fills the gaps in the leader's history from other nodes. Each node records what it applies, so
 * one that was down lacks what the others have. Internal, not public API.
 */
public final class HistoryPages {
    private HistoryPages() {}

    /** Returns the addresses of the nodes to ask as well; none if they could add nothing. */
    public static List<String> nodesToAsk(Response.History page) {
        return unrecorded(page).isEmpty() ? List.of() : page.otherNodes();
    }

    /**
     * Returns the page, completed by another node's response to the same request. Any response but
     * a page is ignored.
     *
     * @param most ended holds on the result
     */
    public static Response.History complete(Response.History page, Response response, int most) {
        if (!(response instanceof Response.History other) || !fillsGap(other, page)) {
            return page;
        }
        // Neither node has looked beyond its cursor.
        HoldRecord.Id cursor = Collections.max(List.of(page.cursor(), other.cursor()));
        TreeMap<HoldRecord.Id, HoldRecord> ended = new TreeMap<>(Collections.reverseOrder());
        for (HoldRecord hold : Stream.of(page, other).flatMap(p -> p.holds().stream()).toList()) {
            if (hold.outcome() != HoldRecord.Outcome.HELD && hold.id().compareTo(cursor) >= 0) {
                ended.merge(hold.id(), hold, HistoryPages::better);
            }
        }
        List<HoldRecord> holds = new ArrayList<>(page.holds());
        holds.removeIf(hold -> hold.outcome() != HoldRecord.Outcome.HELD);
        for (HoldRecord hold : other.holds()) {
            // The next hold after one that only the other node has.
            if (hold.outcome() == HoldRecord.Outcome.HELD
                    && other.position() >= page.position()
                    && isNew(hold, page)) {
                holds.add(hold);
            }
        }
        // Either page may hold more, as the next hold after a token does not count.
        int room = Math.max(most, page.holds().size());
        ended.values().stream().limit(room).forEach(holds::add);
        return new Response.History(
                page.nodeId(),
                page.nowMillis(),
                page.position(),
                holds,
                gaps(page, other),
                ended.size() > room ? holds.get(holds.size() - 1).id() : cursor,
                page.otherNodes());
    }

    /**
     * Returns the first page of a search, with a later page's unrecorded stretches as well. A node
     * that served the first may not have answered for the later one.
     */
    public static Response.History withGapsOf(Response.History first, Response.History later) {
        List<HistoryGap> gaps = new ArrayList<>(first.gaps());
        for (HistoryGap gap : unrecorded(later)) {
            if (unrecorded(first).stream().noneMatch(known -> known.contains(gap))) {
                gaps.removeIf(known -> known.kind() == gap.kind() && gap.contains(known));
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

    /** Whether the page has no word of this hold, or of a current or later one of its lock. */
    private static boolean isNew(HoldRecord held, Response.History page) {
        return page.holds().stream()
                .filter(hold -> hold.name().equals(held.name()))
                .allMatch(
                        hold ->
                                hold.outcome() != HoldRecord.Outcome.HELD
                                        && hold.token() < held.token());
    }

    private static HoldRecord better(HoldRecord own, HoldRecord other) {
        return own.isEstimated() && !other.isEstimated() ? other : own;
    }

    private static boolean fillsGap(Response.History other, Response.History page) {
        return !unrecordedByBoth(page, other).equals(unrecorded(page));
    }

    private static List<HistoryGap> gaps(Response.History page, Response.History other) {
        List<HistoryGap> own = unrecorded(page);
        Map<Kind, HistoryGap> partial = new EnumMap<>(Kind.class);
        Stream.concat(
                        page.gaps().stream(),
                        other.gaps().stream().filter(gap -> own.stream().anyMatch(gap::overlaps)))
                .filter(gap -> gap.kind() != Kind.NOT_RECORDED)
                .forEach(
                        gap ->
                                partial.merge(
                                        gap.kind(),
                                        gap,
                                        (a, b) -> a.span(b, Math.max(a.count(), b.count()))));
        return Stream.concat(unrecordedByBoth(page, other).stream(), partial.values().stream())
                .toList();
    }

    private static List<HistoryGap> unrecordedByBoth(
            Response.History page, Response.History other) {
        List<HistoryGap> missing = new ArrayList<>(unrecorded(other));
        // A follower may lag.
        missing.add(new HistoryGap(Kind.NOT_RECORDED, other.position(), Long.MAX_VALUE, 0, 0, 0));
        List<HistoryGap> both = new ArrayList<>();
        for (HistoryGap own : unrecorded(page)) {
            for (HistoryGap theirs : missing) {
                if (own.overlaps(theirs)) {
                    both.add(own.intersection(theirs));
                }
            }
        }
        return both;
    }

    private static List<HistoryGap> unrecorded(Response.History page) {
        return page.gaps().stream().filter(gap -> gap.kind() == Kind.NOT_RECORDED).toList();
    }
}
