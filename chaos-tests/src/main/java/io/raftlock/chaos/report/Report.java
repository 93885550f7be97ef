package io.raftlock.chaos.report;

import io.raftlock.chaos.checker.Evidence;
import io.raftlock.chaos.checker.Judgement;
import io.raftlock.chaos.checker.LivenessCheck;
import io.raftlock.chaos.checker.Violation;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.schedule.FaultCategory;
import io.raftlock.harness.plot.Markup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The report of a run: one HTML page that needs no other file. */
public final class Report {
    /** Name of the file in the run's folder. */
    public static final String FILE = "report.html";

    /** Findings of one check that have a timeline. The others have only their text. */
    private static final int MOST_TIMELINES = 5;

    private final Markup page = new Markup();
    private final Evidence evidence;
    private final RunHistory history;
    private final Judgement judgement;
    private final TimeAxis time;

    private Report(Evidence evidence, Judgement judgement) {
        this.evidence = evidence;
        this.judgement = judgement;
        history = evidence.history();
        time = new TimeAxis(history.startNanos(), history.endNanos());
    }

    /**
     * Writes the page.
     *
     * @param facts of the machine and the run, by name
     * @throws IllegalArgumentException if the history has an unknown kind of fault
     */
    public static void write(
            Path file, Evidence evidence, Judgement judgement, Map<String, String> facts)
            throws IOException {
        Files.writeString(file, new Report(evidence, judgement).markup(facts));
    }

    private String markup(Map<String, String> facts) throws IOException {
        page.raw("<!DOCTYPE html>\n").open("html", "xmlns", "http://www.w3.org/1999/xhtml");
        page.open("head").open("meta", "charset", "UTF-8").close();
        page.leaf("title", "Chaos run: " + judgement.verdict());
        page.open("style").raw(style()).close().close().open("body");
        page.leaf("h1", judgement.verdict(), "class", judgement.verdict());
        long failed = judgement.results().stream().filter(it -> !it.checked().passed()).count();
        page.leaf(
                "p",
                "%d of %d checks found violations in a run of %.0f s with %d faults."
                        .formatted(
                                failed,
                                judgement.results().size(),
                                time.seconds(),
                                history.faults().size()));
        judgement.validity().reasons().forEach(why -> page.leaf("p", "Proves nothing: " + why));
        judgement.results().forEach(this::findings);
        plot();
        checks();
        faults();
        calls();
        table("Run", List.of("fact", "value"), facts.entrySet().stream().map(Report::row).toList());
        return page.close().close().toString();
    }

    private static String style() throws IOException {
        try (InputStream in = Report.class.getResourceAsStream("report.css")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static List<String> row(Map.Entry<String, String> fact) {
        return List.of(fact.getKey(), fact.getValue());
    }

    private void findings(Judgement.Result result) {
        List<Violation> findings = result.checked().violations();
        if (findings.isEmpty()) {
            return;
        }
        page.leaf(
                "h2",
                "Invariant %d, %s: %,d findings"
                        .formatted(
                                result.check().invariant(),
                                result.check().title(),
                                result.checked().found()));
        page.leaf("p", "Violated: " + result.check().description());
        for (int i = 0; i < findings.size(); i++) {
            Violation finding = findings.get(i);
            page.open("details").open("summary");
            page.leaf("b", finding.hasTime() ? time.moment(finding.atNanos()) : "no time");
            page.text(" " + finding.what()).close();
            if (i < MOST_TIMELINES) {
                FindingTimeline.add(page, history, finding);
            }
            page.close();
        }
    }

    private void plot() {
        page.leaf("h2", "Over time");
        legend("answers", "ok", "fail", "info");
        legend("nodes", "up", "leads", "down");
        legend("lines", "leader-change", "finding");
        legend(
                "faults",
                Arrays.stream(FaultCategory.values())
                        .map(FaultCategory::label)
                        .toArray(String[]::new));
        page.raw(Plot.of(history, judgement.violations()));
    }

    private void legend(String title, String... styles) {
        page.open("span", "class", "legend").text(title + ":");
        for (String style : styles) {
            page.leaf("i", "", "class", style).text(style.replace('-', ' '));
        }
        page.close();
    }

    private void checks() {
        table(
                "Checks",
                List.of("invariant", "check", "what must hold", "examined", "result"),
                judgement.results().stream().map(Report::row).toList());
    }

    private static List<String> row(Judgement.Result result) {
        String found =
                result.checked().passed()
                        ? result.checked().examined() == 0 ? "nothing to check" : "passed"
                        : "%,d findings".formatted(result.checked().found());
        List<String> undecided = result.checked().undecided();
        return List.of(
                "" + result.check().invariant(),
                result.check().title(),
                result.check().description(),
                "%,d %s".formatted(result.checked().examined(), result.checked().unit()),
                undecided.isEmpty() ? found : found + "; undecided: " + undecided);
    }

    private void faults() {
        List<Duration> gaps = LivenessCheck.longestGaps(evidence);
        List<List<String>> rows = new ArrayList<>();
        for (int i = 0; i < gaps.size(); i++) {
            FaultInterval fault = history.faults().get(i);
            Duration bound = evidence.settings().times().gap(fault.began().step());
            long endNanos = Math.min(fault.endedNanos(), history.endNanos());
            rows.add(
                    List.of(
                            time.moment(fault.beganNanos()),
                            fault.kind(),
                            fault.began().targets(),
                            fault.began().leader(),
                            TimeAxis.duration(endNanos - fault.beganNanos()),
                            TimeAxis.duration(gaps.get(i).toNanos()),
                            TimeAxis.duration(bound.toNanos()),
                            fault.proof().isEmpty() ? "no effect proved" : fault.proof()));
        }
        table(
                "Faults",
                List.of(
                        "began",
                        "kind",
                        "targets",
                        "leader",
                        "lasted",
                        "longest gap",
                        "bound",
                        "effect"),
                rows);
    }

    /** Adds a line for each phase, by when calls returned, and one for each action. */
    private void calls() {
        List<List<String>> rows = new ArrayList<>();
        List<Event.PhaseBegan> phases = history.all(Event.PhaseBegan.class).toList();
        for (int i = 0; i < phases.size(); i++) {
            long from = phases.get(i).atNanos();
            long to = i + 1 < phases.size() ? phases.get(i + 1).atNanos() : Long.MAX_VALUE;
            rows.add(
                    calls(
                            "phase " + phases.get(i).phase(),
                            call -> {
                                long at =
                                        call.invoked().atNanos() + call.lastedNanos(time.toNanos());
                                return at >= from && at < to;
                            }));
        }
        for (Event.Action action : Event.Action.values()) {
            rows.add(calls(action.name(), call -> call.action() == action));
        }
        table(
                "Calls",
                List.of("", "ok", "fail", "info", "no answer", "p50 of ok", "p99", "longest"),
                rows);
    }

    private List<String> calls(String name, Predicate<Operation> which) {
        List<Operation> calls = history.operations().stream().filter(which).toList();
        long[] nanos =
                calls.stream()
                        .filter(Operation::isOk)
                        .mapToLong(call -> call.lastedNanos(time.toNanos()))
                        .sorted()
                        .toArray();
        List<String> row = new ArrayList<>(List.of(name));
        for (Event.Result result : Event.Result.values()) {
            row.add(count(calls, call -> call.isAnswered() && call.result() == result));
        }
        row.add(count(calls, call -> !call.isAnswered()));
        for (double share : new double[] {0.5, 0.99, 1}) {
            int rank = (int) Math.ceil(nanos.length * share);
            row.add(rank == 0 ? "" : TimeAxis.duration(nanos[rank - 1]));
        }
        return row;
    }

    private static String count(List<Operation> calls, Predicate<Operation> which) {
        return "%,d".formatted(calls.stream().filter(which).count());
    }

    private void table(String title, List<String> heads, List<List<String>> rows) {
        page.leaf("h2", title).open("table").open("tr");
        heads.forEach(head -> page.leaf("th", head));
        page.close();
        for (List<String> row : rows) {
            page.open("tr");
            row.forEach(cell -> page.leaf("td", cell));
            page.close();
        }
        page.close();
    }
}
