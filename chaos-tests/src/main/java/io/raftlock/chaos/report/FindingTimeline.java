package io.raftlock.chaos.report;

import io.raftlock.chaos.checker.Violation;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.harness.plot.Markup;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Shows what happened around a finding: the calls on its locks with the holds that they got, and
 * other events. Each has a row with bars on one time axis.
 */
final class FindingTimeline {
    private static final int MOST_ROWS = 80;
    private static final long AROUND_NANOS = 1_000_000_000;

    private final RunHistory history;
    private final Violation finding;
    private final Set<String> locks;
    private final List<Row> rows = new ArrayList<>();

    private record Bar(String style, long fromNanos, long toNanos) {}

    /**
     * One call or event.
     *
     * @param bars of which the first one begins first
     */
    private record Row(String who, String what, boolean isNamed, List<Bar> bars) {
        long fromNanos() {
            return bars.get(0).fromNanos;
        }

        long toNanos() {
            return bars.get(bars.size() - 1).toNanos;
        }

        boolean overlaps(TimeAxis period) {
            return fromNanos() <= period.toNanos() && toNanos() >= period.fromNanos();
        }

        /** Returns how far away a time is. Calls that the finding names come before all others. */
        long distanceNanos(long atNanos) {
            return isNamed ? -1 : Math.max(0, Math.max(fromNanos() - atNanos, atNanos - toNanos()));
        }
    }

    private FindingTimeline(RunHistory history, Violation finding) {
        this.history = history;
        this.finding = finding;
        locks = calls().stream().map(Operation::lock).collect(Collectors.toSet());
    }

    private List<Operation> calls() {
        return finding.calls().stream().map(history::operation).filter(Objects::nonNull).toList();
    }

    /** Adds a table, or nothing if neither the finding nor its calls have a time. */
    static void add(Markup page, RunHistory history, Violation finding) {
        FindingTimeline timeline = new FindingTimeline(history, finding);
        if (finding.hasTime()) {
            timeline.write(page, finding.atNanos());
        } else {
            timeline.calls().stream()
                    .mapToLong(call -> call.invoked().atNanos())
                    .min()
                    .ifPresent(at -> timeline.write(page, at));
        }
    }

    private void write(Markup page, long atNanos) {
        history.operations().stream()
                .filter(call -> locks.contains(call.lock()))
                .forEach(this::call);
        history.events().stream().filter(this::isShown).forEach(this::event);
        TimeAxis near = new TimeAxis(atNanos - AROUND_NANOS, atNanos + AROUND_NANOS);
        List<Row> shown =
                rows.stream()
                        .filter(row -> row.isNamed || row.overlaps(near))
                        .sorted(Comparator.comparingLong(row -> row.distanceNanos(atNanos)))
                        .limit(MOST_ROWS)
                        .sorted(Comparator.comparingLong(Row::fromNanos))
                        .toList();
        TimeAxis axis = near;
        for (Row row : shown) {
            axis = row.isNamed ? axis.including(row.fromNanos(), row.toNanos()) : axis;
        }
        page.open("table", "class", "timeline");
        for (Row row : shown) {
            write(page, row, axis);
        }
        page.close();
    }

    private void call(Operation call) {
        long end = history.endNanos();
        List<Bar> bars = new ArrayList<>();
        long returned = call.invoked().atNanos() + call.lastedNanos(end);
        String style = call.result().name().toLowerCase(Locale.ROOT);
        bars.add(new Bar(style, call.invoked().atNanos(), returned));
        history.believedUntil(call.call())
                .ifPresent(until -> bars.add(new Bar("hold", returned, Math.max(returned, until))));
        String answer = call.isAnswered() ? call.result() + " " + call.detail() : "no answer";
        rows.add(
                new Row(
                        call.client() + "/" + call.invoked().actor(),
                        "%s %s%s: %s (call %d)"
                                .formatted(
                                        call.action(),
                                        call.lock(),
                                        call.token() == 0 ? "" : ", token " + call.token(),
                                        answer.strip(),
                                        call.call()),
                        finding.calls().contains(call.call()),
                        bars));
    }

    /** Calls have rows of their own. What nodes report all the time matters if there are none. */
    private boolean isShown(Event event) {
        if (event instanceof Event.Stored stored) {
            return locks.contains(stored.lock());
        }
        return !(event instanceof Event.Invoked
                || event instanceof Event.Returned
                || event instanceof Event.Believed
                || event instanceof Event.HistoryRead
                || (event instanceof Event.NodeSeen && !locks.isEmpty()));
    }

    private void event(Event event) {
        String fields = event.toString().replaceAll("^\\w+\\[atNanos=\\d+, |]$", "");
        Bar bar = new Bar("event", event.atNanos(), event.atNanos());
        rows.add(new Row(event.getClass().getSimpleName(), fields, false, List.of(bar)));
    }

    private void write(Markup page, Row row, TimeAxis axis) {
        TimeAxis run = new TimeAxis(history.startNanos(), history.endNanos());
        page.open("tr", "class", row.isNamed ? "named" : "");
        page.leaf("td", run.moment(row.fromNanos())).leaf("td", row.who).leaf("td", row.what);
        page.open("td");
        for (Bar bar : row.bars) {
            double left = axis.position(bar.fromNanos, 100);
            double width = axis.position(bar.toNanos, 100) - left;
            String place = "left:" + (float) left + "%;width:" + (float) width + "%";
            page.leaf("i", "", "class", bar.style, "style", place);
        }
        page.close().close();
    }
}
