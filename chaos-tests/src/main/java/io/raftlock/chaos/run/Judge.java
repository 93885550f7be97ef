package io.raftlock.chaos.run;

import io.raftlock.chaos.checker.CheckSettings;
import io.raftlock.chaos.checker.Evidence;
import io.raftlock.chaos.checker.InternalCheck;
import io.raftlock.chaos.checker.Judgement;
import io.raftlock.chaos.fault.FaultTimeline;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.ledger.JournalFile;
import io.raftlock.chaos.ledger.Ledger;
import io.raftlock.chaos.schedule.Bounds;
import io.raftlock.chaos.schedule.FaultKind;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.schedule.Step;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Runs the checks on the files of a run. */
final class Judge {
    /** 99th percentile of releases on an idle machine. Higher values extend the bounds in time. */
    private static final double EASY_P99_MILLIS = 60;

    private static final double MOST_SLOWNESS = 4;
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final Duration LONGEST_ANSWER = Duration.ofSeconds(90);

    private Judge() {}

    static boolean isComplaint(Event.Noted noted) {
        return Set.of(InternalCheck.INTERNAL, "unexpected", FaultTimeline.TOOL_FAILED, "read")
                .contains(noted.kind());
    }

    /** Runs all checks on a run's folder. */
    static Outcome judge(RunOptions options) throws IOException {
        RunHistory history = history(options);
        Ledger ledger = Ledger.of(journals(options.folder()), history.digestIndexes());
        double slowness = slowness(history);
        Set<String> clocks = names(FaultKind.CLOCK_RATE, FaultKind.CLOCK_JUMP);
        CheckSettings settings =
                CheckSettings.DEFAULT
                        .with(
                                new CheckSettings.Kinds(
                                        clocks,
                                        clocks,
                                        endingLeadership(),
                                        names(FaultKind.SLOW_APPLY, FaultKind.REFUSE)))
                        .withSteadyLeader(options.schedule().steadyLeader())
                        .withClockShifts(clockShifts(options.schedule()))
                        .withBounds(
                                CheckSettings.DEFAULT.times().gap(),
                                Bounds.of(
                                        withActualDurations(
                                                withPauses(options.schedule(), history.events()),
                                                history),
                                        slowness),
                                LONGEST_ANSWER);
        Evidence evidence = new Evidence(history, ledger, settings);
        return new Outcome(Judgement.of(evidence), evidence, slowness);
    }

    /**
     * The judgement of a run, and what it is based on.
     *
     * @param slowness factor by which the bounds in time were multiplied
     */
    record Outcome(Judgement judgement, Evidence evidence, double slowness) {}

    /**
     * Returns the schedule with the pauses of the run. Without them, a fault that ended late would
     * seem to overlap the steps that waited for it, and would extend their bounds.
     */
    static Schedule withPauses(Schedule planned, List<Event> events) {
        List<Step> steps = new ArrayList<>(planned.steps());
        for (Event event : events) {
            if (event instanceof Event.Noted noted && noted.kind().equals(FaultTimeline.PAUSED)) {
                int number = Integer.parseInt(noted.where());
                Step step = steps.get(number);
                steps.set(number, step.after(step.afterMillis() + Integer.parseInt(noted.text())));
            }
        }
        return planned.with(steps);
    }

    /**
     * Returns the schedule with the actual durations: some faults last until they had their effect.
     */
    private static Schedule withActualDurations(Schedule planned, RunHistory history) {
        List<Step> steps = new ArrayList<>(planned.steps());
        for (FaultInterval fault : history.faults()) {
            Step step = steps.get(fault.began().step());
            boolean mayLast =
                    step.kind().losesData()
                            || step.kind().changesMembers()
                            || step.kind() == FaultKind.SNAPSHOT_INSTALL;
            if (mayLast && fault.ended() != null) {
                long millis = (fault.endedNanos() - fault.beganNanos()) / NANOS_PER_MILLI;
                steps.set(fault.began().step(), step.atLeast((int) millis));
            }
        }
        return planned.with(steps);
    }

    static List<Integer> clockShifts(Schedule schedule) {
        return schedule.steps().stream().flatMap(Step::clockShiftsMillis).toList();
    }

    private static RunHistory history(RunOptions options) throws IOException {
        RunHistory recorded = RunHistory.read(options.folder().resolve(ChaosRun.HISTORY));
        NodeComplaints complaints = NodeComplaints.in(recorded, options.schedule());
        List<Event> found = new ArrayList<>();
        for (String node : RunProcesses.nodeNames(options.schedule())) {
            found.addAll(complaints.of(node, options.folder().resolve(node).resolve("node.log")));
        }
        for (String client : RunProcesses.clientNames(options.schedule())) {
            Path errors = options.folder().resolve(client).resolve(client + ".err");
            found.addAll(complaints.of(client, errors));
        }
        return recorded.with(found);
    }

    private static List<JournalFile> journals(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("journals"))) {
            return files.filter(file -> file.toString().endsWith(".journal"))
                    .sorted()
                    .map(JournalFile::new)
                    .toList();
        }
    }

    private static Set<String> names(FaultKind... kinds) {
        return Set.copyOf(Stream.of(kinds).map(FaultKind::name).toList());
    }

    /** Returns the faults that always end the leadership of the node that they hit. */
    private static Set<String> endingLeadership() {
        return names(
                FaultKind.KILL,
                FaultKind.STOP,
                FaultKind.POWER_CUT,
                FaultKind.WIPED_DISK,
                FaultKind.NEW_VOLUME,
                FaultKind.WRONG_DATA_DIR);
    }

    /** Compares latencies before the faults with those of an idle machine. */
    private static double slowness(RunHistory history) {
        long from = history.beganNanos(Event.Phase.BASELINE).orElse(0);
        long to = history.beganNanos(Event.Phase.FAULTS).orElse(0);
        long[] nanos =
                history.operations().stream()
                        .filter(call -> call.action() == Event.Action.RELEASE && call.isOk())
                        .filter(call -> call.invokedNanos() >= from && call.returnedNanos() < to)
                        .mapToLong(call -> call.returnedNanos() - call.invokedNanos())
                        .sorted()
                        .toArray();
        if (nanos.length == 0) {
            return MOST_SLOWNESS;
        }
        double p99Millis = nanos[(int) (nanos.length * 0.99)] / 1e6;
        return Math.max(1, Math.min(MOST_SLOWNESS, p99Millis / EASY_P99_MILLIS));
    }
}
