package io.raftlock.chaos.run;

import io.raftlock.chaos.checker.Verdict;
import io.raftlock.chaos.host.Capabilities;
import io.raftlock.chaos.host.HostProbe;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.harness.cluster.ClassData;
import io.raftlock.harness.host.Cleanup;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;

/** The command of {@code scripts/chaos}. */
@Command(
        name = "chaos",
        description = "Starts a cluster, injects faults and checks what its clients observed.",
        mixinStandardHelpOptions = true,
        footer =
                "Exit codes: 0 passed, 1 failed, 2 usage error, 3 invalid (not a meaningful test), 4 the harness failed.")
public final class ChaosCommand implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int INVALID = 3;
    private static final int HARNESS_FAILED = 4;
    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");

    private final PrintStream out = System.out;

    @Spec private @Nullable CommandSpec spec;

    @Mixin private RandomRunOptions random = new RandomRunOptions();

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of a random run. By default, one is chosen and printed.")
    private @Nullable Long seed;

    @Option(
            names = "--schedule",
            paramLabel = "FILE",
            description = "Schedule file of an earlier run, or the name of a stored schedule.")
    private @Nullable String schedule;

    @Option(names = "--smoke", description = "Six short stored schedules and one planted bug.")
    private boolean smoke;

    @Option(names = "--controls", description = "Runs with planted bugs, each of which must fail.")
    private boolean controls;

    @Option(
            names = "--soak",
            paramLabel = "HOURS",
            description = "Repeat random runs for this long, or until one fails.")
    private @Nullable Double soakHours;

    @Option(
            names = "--lost-disks",
            paramLabel = "N",
            description = "Number of short runs in which nodes restart with an empty disk.")
    private @Nullable Integer lostDisks;

    @Option(
            names = "--shrink",
            paramLabel = "MINUTES",
            description = "After a failure, search this long for fewer steps that also fail.")
    private @Nullable Integer shrinkMinutes;

    @Option(
            names = "--judge",
            paramLabel = "FOLDER",
            description = "Check an earlier run again without running anything.")
    private @Nullable Path judged;

    @Option(
            names = "--layout",
            paramLabel = "NAME",
            description = "netns or loopback. By default the best that the machine supports.")
    private @Nullable String layoutName;

    @Option(
            names = "--sabotage",
            defaultValue = "",
            paramLabel = "NAME",
            description =
                    "Run nodes or clients with a planted bug. An unknown name prints the list.")
    private String sabotage = "";

    @Option(names = "--unguarded", description = "Use a store that accepts stale fencing tokens.")
    private boolean unguarded;

    /** Runs the command and ends the process. */
    public static void main(String[] arguments) {
        System.exit(execute(new ChaosCommand(), arguments));
    }

    /** Returns the exit code. An uncaught error would exit with 1, which reports a violation. */
    static int execute(Callable<Integer> command, String... arguments) {
        try {
            return new CommandLine(command)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setParameterExceptionHandler((error, given) -> usageError(error))
                    .setExecutionExceptionHandler(
                            (failure, failed, parsed) -> harnessFailed(failure))
                    .execute(arguments);
        } catch (OutOfMemoryError exhausted) {
            System.err.println(
                    "chaos: the harness ran out of memory: use --soak for many shorter runs, or raise"
                            + " -Xmx in JDK_JAVA_OPTIONS and check this run again with --judge");
            return HARNESS_FAILED;
        } catch (Error failure) {
            return harnessFailed(failure);
        }
    }

    private static int usageError(ParameterException error) {
        System.err.printf("chaos: %s%nSee scripts/chaos --help.%n", error.getMessage());
        return CommandLine.ExitCode.USAGE;
    }

    /** The harness failed, which says nothing about the cluster. Cleanup has still taken place. */
    private static int harnessFailed(Throwable failure) {
        System.err.printf("chaos: the harness failed: %s%n", failure.getMessage());
        if (!(failure instanceof IOException)) {
            failure.printStackTrace();
        }
        return HARNESS_FAILED;
    }

    @Override
    public Integer call() throws IOException {
        check();
        random.selectBuild();
        // First, because an earlier run may have been killed with its disks mounted.
        Cleanup.afterCrash(Cleanup.defaultFolder())
                .forEach(left -> out.printf("cleaned up after an earlier run: %s%n", left));
        Capabilities machine = HostProbe.probe();
        Layout layout = layout(machine);
        out.printf("layout %s%n", layout);
        machine.missing()
                .forEach((what, why) -> out.printf("not supported here: %s: %s%n", what, why));
        if (judged != null) {
            return judgeAgain(judged, machine, layout);
        }
        if (smoke) {
            return Smoke.run(machine, layout, ChaosRun.defaultFolder(), out) ? 0 : FAILED;
        }
        if (controls) {
            return Controls.allFail(machine, layout, ChaosRun.defaultFolder(), out) ? 0 : FAILED;
        }
        if (lostDisks != null) {
            return loseDisks(machine, layout, lostDisks);
        }
        return soakHours == null ? once(machine, layout) : soak(machine, layout, soakHours);
    }

    private void check() {
        boolean isRandom =
                schedule == null && judged == null && lostDisks == null && !smoke && !controls;
        random.check(isRandom, schedule != null);
        require(
                soakHours == null || soakHours > 0,
                "--soak must be positive, but was " + soakHours);
        require(
                judged == null || Files.isRegularFile(judged.resolve(ChaosRun.HISTORY)),
                "--judge needs the directory of a run with its %s, but was %s"
                        .formatted(ChaosRun.HISTORY, judged));
        require(
                lostDisks == null || lostDisks > 0,
                "--lost-disks must be positive, but was " + lostDisks);
        require(
                sabotage.isEmpty() || Sabotage.names().contains(sabotage),
                "unknown planted bug %s; choose one of %s".formatted(sabotage, Sabotage.names()));
    }

    private void require(boolean holds, String message) {
        if (!holds) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
        }
    }

    private Layout layout(Capabilities machine) {
        if (layoutName == null) {
            return TestBed.best(machine);
        }
        try {
            return Layout.valueOf(layoutName.toUpperCase(java.util.Locale.ROOT));
        } catch (IllegalArgumentException unknown) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    "--layout must be netns or loopback, but was " + layoutName);
        }
    }

    private int once(Capabilities machine, Layout layout) throws IOException {
        Schedule chosen =
                schedule == null
                        ? random.draw(machine, layout, seed == null ? anySeed() : seed)
                        : read(schedule);
        RunOptions options = options(chosen, layout);
        ChaosRun.Result result = run(options, machine);
        if (result.verdict() == Verdict.FAILED && shrinkMinutes != null) {
            shrink(options, result, machine, shrinkMinutes);
        }
        return exitCode(result.verdict());
    }

    private Schedule read(String nameOrFile) {
        try {
            return NamedSchedules.find(nameOrFile);
        } catch (IOException invalid) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), invalid.getMessage());
        }
    }

    private int judgeAgain(Path folder, Capabilities machine, Layout layout) throws IOException {
        Path absolute = folder.toAbsolutePath().normalize();
        Schedule chosen = read(absolute.resolve(ChaosRun.SCHEDULE).toString());
        RunOptions options = new RunOptions(chosen, layout, sabotage, !unguarded, absolute);
        ChaosRun.Result result = ChaosRun.judge(options, machine, out);
        out.println(result.summary());
        return exitCode(result.verdict());
    }

    private void shrink(
            RunOptions failed, ChaosRun.Result result, Capabilities machine, int longestMinutes)
            throws IOException {
        Schedule smallest =
                new Reduction(failed, result, machine, out, Duration.ofMinutes(longestMinutes))
                        .smallest();
        Path file = failed.folder().resolve("smallest.json");
        smallest.write(file);
        out.printf(
                "%d steps of %d are enough: %s%n",
                smallest.steps().size(), failed.schedule().steps().size(), file);
        smallest.steps().forEach(step -> out.printf("  %s%n", step));
    }

    private int soak(Capabilities machine, Layout layout, double hours) throws IOException {
        long end = System.nanoTime() + (long) (hours * Duration.ofHours(1).toNanos());
        long next = seed == null ? anySeed() : seed;
        int runs = 0;
        int passed = 0;
        Totals totals = Totals.NONE;
        while (System.nanoTime() - end < 0) {
            runs++;
            out.printf("soak: run %d, seed %d%n", runs, next);
            RunOptions options = options(random.draw(machine, layout, next), layout);
            ChaosRun.Result result = run(options, machine);
            if (result.verdict() == Verdict.FAILED) {
                out.printf(
                        "soak: run %d failed; the %d that passed before it %s%n",
                        runs, passed, totals);
                return FAILED;
            }
            if (result.verdict() == Verdict.PASSED) {
                passed++;
                totals = totals.plus(result.totals());
                RunFolders.thin(options.folder());
            }
            next++;
        }
        out.printf(
                "soak: %d runs, none failed, %d passed, %d invalid%n", runs, passed, runs - passed);
        out.printf("soak: the runs that passed %s%n", totals);
        return passed > 0 ? 0 : INVALID;
    }

    private int loseDisks(Capabilities machine, Layout layout, int runs) throws IOException {
        long from = seed == null ? anySeed() : seed;
        Path folder = ChaosRun.defaultFolder().resolve("lost-disks-" + name(from));
        return exitCode(new LostDiskRuns(machine, layout, sabotage, folder, out).run(from, runs));
    }

    private ChaosRun.Result run(RunOptions options, Capabilities machine) throws IOException {
        out.printf(
                "seed %d, load %d%%, in %s%n",
                options.schedule().seed(), options.schedule().loadPercent(), options.folder());
        // An archive fits only the unchanged classes of this build.
        if (sabotage.isEmpty() && !random.usesOtherBuild()) {
            ClassData.writeIfMissing();
        }
        ChaosRun.Result result = ChaosRun.run(options, machine, out);
        out.printf("%s%nto repeat it: scripts/chaos %s%n", result.summary(), options.arguments());
        return result;
    }

    private RunOptions options(Schedule chosen, Layout layout) {
        String name = name(chosen.seed());
        return new RunOptions(
                chosen,
                layout,
                sabotage,
                !unguarded,
                ChaosRun.defaultFolder().resolve(name),
                PhaseDurations.NORMAL,
                random.earlierRelease(chosen));
    }

    private static String name(long ofSeed) {
        return "%s-%d".formatted(LocalDateTime.now(ZoneId.systemDefault()).format(STAMP), ofSeed);
    }

    private static long anySeed() {
        return ThreadLocalRandom.current().nextLong(1_000_000);
    }

    private static int exitCode(Verdict verdict) {
        return switch (verdict) {
            case PASSED -> 0;
            case FAILED -> FAILED;
            case INVALID -> INVALID;
        };
    }
}
