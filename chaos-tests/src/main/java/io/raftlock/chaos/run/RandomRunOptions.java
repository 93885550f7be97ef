package io.raftlock.chaos.run;

import io.raftlock.chaos.host.Capabilities;
import io.raftlock.chaos.schedule.FaultKind;
import io.raftlock.chaos.schedule.HalfWorkingSchedules;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.schedule.Schedules;
import io.raftlock.chaos.schedule.UpgradeSchedules;
import io.raftlock.harness.cluster.Distribution;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The options of {@link ChaosCommand} that determine a random schedule, and the builds that run it.
 */
final class RandomRunOptions {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description =
                    "Duration of the faults in a random run, excluding pauses for slow restarts (default: ${DEFAULT-VALUE}).")
    private int minutes = 10;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of nodes: 3 or 5 (default: ${DEFAULT-VALUE}).")
    private int nodes = 3;

    @Option(
            names = "--load",
            paramLabel = "PERCENT",
            description =
                    "How much of the time the clients of a random run work (default: what suits the number of cores).")
    private @Nullable Integer loadPercent;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "KIND",
            description = "Kinds of faults in a random run, such as KILL,PAUSE (default: all).")
    private List<FaultKind> only = List.of();

    @Option(
            names = "--resets",
            description =
                    "A random run that only resets, closes and refuses connections, and fails if the leader changes.")
    private boolean resets;

    @Option(
            names = "--half-working",
            description =
                    "A random run with a light load and one or two half-working nodes at a time, which fails if grants stop for 5 s despite a healthy majority.")
    private boolean halfWorking;

    @Option(
            names = "--tls",
            negatable = true,
            description =
                    "Whether a random run has TLS and users (default: yes, except with --resets, --half-working or --server).")
    private @Nullable Boolean tls;

    @Option(
            names = "--server",
            paramLabel = "FOLDER",
            description = "Directory with the server jar and lib directory of another build.")
    private @Nullable Path server;

    @Option(
            names = "--upgrade-from",
            paramLabel = "COMMIT",
            description =
                    "Begin with nodes of this commit (0.5.0 or later) or of a directory as for --server, and upgrade them one by one under the faults.")
    private @Nullable Path upgradeFrom;

    /**
     * Rejects values and combinations that make no sense.
     *
     * @param isRandom whether the command draws its schedules with these options
     * @param isReplay whether it runs a given schedule
     */
    void check(boolean isRandom, boolean isReplay) {
        require(nodes == 3 || nodes == 5, "--nodes must be 3 or 5, but was " + nodes);
        require(
                !resets || isRandom,
                "--resets generates its own schedule, so it can only be combined with the options of random runs");
        require(
                !halfWorking || (isRandom && !resets),
                "--half-working generates its own schedule, so it can only be combined with the options of random runs");
        require(
                loadPercent == null || (isRandom && !halfWorking),
                "--load applies only to random runs without --half-working; a schedule file has its own loadPercent");
        require(
                loadPercent == null || (loadPercent > 0 && loadPercent <= Schedule.FULL_LOAD),
                "--load must be from 1 to 100, but was " + loadPercent);
        require(
                upgradeFrom == null || ((isRandom || isReplay) && !resets && !halfWorking),
                "--upgrade-from applies only to a plain random run, or to the --schedule of such a run");
        require(
                !only.contains(FaultKind.UPGRADE),
                "--only cannot select UPGRADE; use --upgrade-from");
        require(
                server == null || Distribution.in(server.toAbsolutePath()).isPresent(),
                "--server needs a directory with the server jar and lib, but was " + server);
        require(minutes > 0, "--minutes must be positive, but was " + minutes);
    }

    boolean usesOtherBuild() {
        return server != null || upgradeFrom != null;
    }

    void selectBuild() {
        if (server != null) {
            System.setProperty(Distribution.FOLDER_PROPERTY, server.toString());
        }
    }

    Schedule draw(Capabilities machine, Layout layout, long from) {
        Set<FaultKind> kinds = TestBed.possible(layout, machine).kinds();
        kinds.remove(FaultKind.UPGRADE);
        if (server != null) {
            kinds.removeIf(FaultKind::defeatsEarlierReleases);
        }
        if (upgradeFrom != null) {
            // Without its last old member, the cluster raises its format, and that node cannot
            // rejoin.
            kinds.removeIf(FaultKind::changesMembers);
        }
        if (!only.isEmpty()) {
            kinds.retainAll(only);
            require(
                    !kinds.isEmpty(),
                    "none of these faults is possible on this machine with these options: " + only);
        }
        long millis = Duration.ofMinutes(minutes).toMillis();
        if (halfWorking) {
            Schedule drawn = HalfWorkingSchedules.draw(from, nodes, kinds, millis);
            require(!drawn.steps().isEmpty(), "--half-working uses none of these faults: " + kinds);
            return drawn.withTls(tls != null && tls);
        }
        List<String> clients = drawClients(from);
        int load =
                loadPercent == null
                        ? Clients.loadPercentFor(Runtime.getRuntime().availableProcessors(), nodes)
                        : loadPercent;
        if (resets) {
            require(
                    kinds.stream().anyMatch(FaultKind::onlyEndsConnections),
                    "--resets needs a kind of fault that only ends connections, but the selected faults are "
                            + kinds);
            return Schedules.drawResets(from, nodes, clients, kinds, millis)
                    .withLoad(load)
                    .withTls(tls != null && tls);
        }
        Schedule faults = Schedules.draw(from, nodes, clients, kinds, millis);
        return (upgradeFrom == null ? faults : UpgradeSchedules.addTo(faults))
                .withLoad(load)
                .withTls(tls == null ? server == null : tls);
    }

    private List<String> drawClients(long from) {
        return server == null ? Clients.draw(from) : Clients.drawForOtherBuild(from);
    }

    /** Returns the release that the schedule upgrades from, or null if it has no upgrade. */
    @Nullable Distribution earlierRelease(Schedule schedule) {
        require(
                upgradeFrom != null || !schedule.upgrades(),
                "this schedule upgrades its nodes, so it needs --upgrade-from");
        require(
                upgradeFrom == null || schedule.upgrades(),
                "this schedule upgrades no node, so it would test only the earlier release: omit --upgrade-from, or use --server");
        return upgradeFrom == null ? null : release(upgradeFrom);
    }

    private Distribution release(Path folder) {
        Optional<Distribution> found = Distribution.in(folder.toAbsolutePath());
        require(
                found.isPresent(),
                "--upgrade-from needs a commit or a directory with the server jar and lib, but was "
                        + folder);
        return found.orElseThrow();
    }

    private void require(boolean holds, String message) {
        if (!holds) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
        }
    }
}
