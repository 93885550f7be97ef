package io.raftlock.chaos.run;

import io.raftlock.chaos.checker.Verdict;
import io.raftlock.chaos.history.Event.Noted;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.host.Capabilities;
import io.raftlock.chaos.schedule.LostDiskSchedules;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.schedule.Step;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Carries out many short runs in which nodes lose their disks. Prints a line for each. */
final class LostDiskRuns {
    private final Capabilities machine;
    private final Layout layout;
    private final String sabotage;
    private final Path folder;
    private final PrintStream out;

    /**
     * @param sabotage name of the planted bug, or empty
     * @param folder for the folders of the runs. Runs that pass leave only their report
     */
    LostDiskRuns(
            Capabilities machine, Layout layout, String sabotage, Path folder, PrintStream out) {
        this.machine = machine;
        this.layout = layout;
        this.sabotage = sabotage;
        this.folder = folder;
        this.out = out;
    }

    private record Outcome(Verdict verdict, long refusals) {}

    /** Carries out all runs, even if some fail, and returns their common verdict. */
    Verdict run(long seed, int count) throws IOException {
        out.printf("%d runs, seed %d, in %s%n", count, seed, folder);
        List<Outcome> outcomes = new ArrayList<>();
        for (Schedule schedule : LostDiskSchedules.draw(seed, count)) {
            out.printf("%3d %-34s ", outcomes.size() + 1, losses(schedule));
            out.flush();
            outcomes.add(once(schedule, folder.resolve("run-" + (outcomes.size() + 1))));
        }
        long failed = count(outcomes, Verdict.FAILED);
        long refusals = outcomes.stream().mapToLong(Outcome::refusals).sum();
        out.printf(
                "%d runs: %d passed, %d failed, %d invalid; nodes with an empty disk were"
                        + " refused %d times%n",
                count,
                count(outcomes, Verdict.PASSED),
                failed,
                count(outcomes, Verdict.INVALID),
                refusals);
        if (failed > 0) {
            return Verdict.FAILED;
        }
        return refusals > 0 && count(outcomes, Verdict.PASSED) > 0
                ? Verdict.PASSED
                : Verdict.INVALID;
    }

    private static long count(List<Outcome> outcomes, Verdict verdict) {
        return outcomes.stream().filter(outcome -> outcome.verdict == verdict).count();
    }

    private static String losses(Schedule schedule) {
        return schedule.steps().stream()
                .filter(step -> step.kind().losesData())
                .map((Step step) -> "%s of %s".formatted(step.kind(), step.role()))
                .collect(Collectors.joining(", "));
    }

    private Outcome once(Schedule schedule, Path own) throws IOException {
        long start = System.nanoTime();
        RunOptions options =
                new RunOptions(schedule, layout, sabotage, true, own, PhaseDurations.SHORT, null);
        ChaosRun.Result result = ChaosRun.run(options, machine, silence());
        long refusals =
                RunHistory.read(own.resolve(ChaosRun.HISTORY))
                        .all(Noted.class)
                        .filter(noted -> noted.kind().equals(Noted.REFUSED))
                        .count();
        out.printf(
                "%-7s %2d s, refused %d times%n",
                result.verdict(),
                Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                refusals);
        if (result.verdict() == Verdict.PASSED) {
            RunFolders.thin(own);
        } else {
            out.println(result.summary().indent(4).stripTrailing());
        }
        return new Outcome(result.verdict(), refusals);
    }

    /** Discards the progress of the single runs. */
    private static PrintStream silence() {
        return new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    }
}
