package io.raftlock.chaos.run;

import io.raftlock.chaos.checker.LivenessCheck;
import io.raftlock.chaos.checker.ProgressCheck;
import io.raftlock.chaos.checker.Verdict;
import io.raftlock.chaos.host.Capabilities;
import io.raftlock.chaos.schedule.Schedule;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The runs of every build: six that must pass, and a negative control that must fail. */
public final class Smoke {
    /** Schedules of runs that must pass. */
    public static final List<String> PASSING =
            List.of("smoke-a", "smoke-b", "smoke-c", "reach", "names-and-files", "half-working");

    private Smoke() {}

    /** Carries out all runs, and returns whether each had the expected result. */
    static boolean run(Capabilities machine, Layout layout, Path folder, PrintStream out)
            throws IOException {
        boolean isGood = true;
        for (String name : PASSING) {
            isGood &= passes(name, machine, layout, folder, out).isGood();
        }
        return controlFails(machine, layout, folder, out).isGood() && isGood;
    }

    /** Carries out a run that must pass, at most twice. Prints its findings. */
    public static Trial passes(
            String name, Capabilities machine, Layout layout, Path folder, PrintStream out)
            throws IOException {
        Schedule schedule = NamedSchedules.find(name);
        Path own = RunFolders.fresh(folder, name);
        Path again = RunFolders.fresh(folder, name + "-again");
        return twiceAtMost(
                each -> {
                    RunOptions options = new RunOptions(schedule, layout, "", true, each);
                    ChaosRun.Result result = ChaosRun.run(options, machine, out);
                    out.printf("%s: %s%n", name, result.summary());
                    return result;
                },
                own,
                again,
                out);
    }

    /** Carries out a run in a folder. */
    interface Once {
        ChaosRun.Result run(Path folder) throws IOException;
    }

    /** Runs once, and again if {@link #whyOnceMore} has a reason. Then the second run counts. */
    static Trial twiceAtMost(Once once, Path own, Path again, PrintStream out) throws IOException {
        ChaosRun.Result first = once.run(own);
        Optional<String> why = whyOnceMore(first.verdict(), first.broken());
        if (why.isEmpty()) {
            return new Trial(first.verdict() == Verdict.PASSED, first.summary());
        }
        out.printf("once more, because %s; the first run is kept in %s%n", why.get(), own);
        ChaosRun.Result second = once.run(again);
        return new Trial(
                second.verdict() == Verdict.PASSED,
                "%s%nand the second run: %s".formatted(first.summary(), second.summary()));
    }

    /**
     * Returns why a run must be repeated, or empty if it counts. Builds may run on shared machines.
     * A defect in liveness shows again under the same seed, but a stall of the machine does not.
     * Rare defects are left to the long random runs, which are never repeated. Safety does not
     * depend on the machine, so all other violations count at once.
     *
     * @param broken numbers of the violated invariants
     */
    static Optional<String> whyOnceMore(Verdict verdict, Set<Integer> broken) {
        return switch (verdict) {
            case PASSED -> Optional.empty();
            case FAILED ->
                    !broken.isEmpty()
                                    && Set.of(LivenessCheck.INVARIANT, ProgressCheck.INVARIANT)
                                            .containsAll(broken)
                            ? Optional.of("only liveness is violated")
                            : Optional.empty();
            case INVALID -> Optional.of("the run is invalid");
        };
    }

    /** Runs a cluster with a planted bug, which must be found. */
    public static Trial controlFails(
            Capabilities machine, Layout layout, Path folder, PrintStream out) throws IOException {
        Controls.Control control =
                Controls.isPossible(Controls.POWER, machine, layout, out)
                        ? Controls.POWER
                        : Controls.RETRIES;
        return Controls.fails(control, machine, layout, folder, out);
    }
}
