package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.server.config.PrintableText;
import io.raftlock.server.metrics.ClusterHealth;
import io.raftlock.server.raft.Polling;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Checks whether the next node in a rolling restart can safely be stopped. */
@Command(
        name = "check",
        description = {
            "Checks whether it is safe to stop the next node.",
            "Exits with 0 if the node has caught up with the leader and the cluster would keep its"
                    + " majority without one more node, 1 if there is no leader, and 6 if"
                    + " it is not safe yet."
                    + " In a rolling restart, restart a node, wait for its check to pass, then"
                    + " continue with the next."
        },
        mixinStandardHelpOptions = true,
        footer = "  raft-lock check n2 --wait 60s")
final class CheckCommand implements Callable<Integer> {
    /**
     * The time between status reports. It gives a healthy node time to reach the applied index that
     * the leader had in the previous report.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * The minimum time between progress lines, which would otherwise appear whenever a poll finds a
     * new applied index.
     */
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

    @Spec private CommandSpec spec;

    @Mixin private Output output;

    @Mixin private ConnectionOptions targets;

    @Parameters(paramLabel = "NODE", description = "Id of the node, or its client address.")
    private String name = "";

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "How long to wait for the check to pass, such as 60s.")
    private Duration wait = Duration.ZERO;

    @Option(
            names = "--restart",
            description =
                    "Check instead that the node restarts within the time of --wait. Restart it"
                            + " once this command has printed its first line.")
    private boolean awaitsRestart;

    @Override
    public Integer call() throws InterruptedException {
        List<Endpoint> endpoints = targets.resolve();
        ProgressLines progress = new ProgressLines(output.err(), PROGRESS_INTERVAL);
        BooleanSupplier isOverdue = Polling.deadlineIn(wait);
        try (StatusProbe probe = new StatusProbe(targets.anonymousCalls())) {
            StatusReport previousReport = probe.ask(endpoints);
            Optional<String> rejection = previousReport.rejectedCertificates();
            if (rejection.isPresent() && !awaitsRestart) {
                output.printIfJson(json(rejection));
                throw new CommandException(ExitCode.NO_LEADER, rejection.get());
            }
            if (awaitsRestart) {
                return awaitRestart(probe.calls(), previousReport);
            }
            while (true) {
                Thread.sleep(POLL_INTERVAL);
                StatusReport currentReport = probe.ask(endpoints);
                Optional<String> problem =
                        new Redundancy(previousReport, currentReport)
                                .whyUnsafe(findNode(currentReport));
                boolean hasTimedOut = isOverdue.getAsBoolean();
                if (problem.isEmpty() || hasTimedOut) {
                    currentReport
                            .health()
                            .flatMap(ClusterHealth::unavailability)
                            .ifPresent(
                                    why ->
                                            output.err()
                                                    .println(
                                                            "degraded: cannot grant locks: "
                                                                    + why));
                }
                if (problem.isEmpty()) {
                    output.print(
                            json(problem), name + " has caught up, and one more node may stop");
                    return ExitCode.OK;
                }
                if (hasTimedOut) {
                    progress.showNow(problem.get());
                    output.printIfJson(json(problem));
                    return currentReport.leader().isEmpty() && currentReport.split().isEmpty()
                            ? ExitCode.NO_LEADER
                            : ExitCode.NOT_REDUNDANT;
                }
                progress.show(problem.get());
                previousReport = currentReport;
            }
        }
    }

    private int awaitRestart(NodeCalls calls, StatusReport report) throws InterruptedException {
        NodeAnswer node = findNode(report);
        RestartWatch watch = new RestartWatch(calls, node);
        output.messageWriter().println("waiting for " + name + " to restart");

        if (report.isReachedOnlyByLeader(node)) {
            output.warn(name + " does not answer: " + StatusReport.adviceForUnreached(node));
        }
        BooleanSupplier isOverdue = Polling.deadlineIn(wait);
        while (!watch.hasRestarted()) {
            if (isOverdue.getAsBoolean()) {
                String problem = name + " has not restarted";
                output.err().println(problem);
                output.printIfJson(json(Optional.of(problem)));
                return ExitCode.NOT_REDUNDANT;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        output.print(json(Optional.empty()), name + " has restarted");
        return ExitCode.OK;
    }

    private ObjectNode json(Optional<String> problem) {
        return JsonText.object()
                .put("node", name)
                .put("ok", problem.isEmpty())
                .put("problem", problem.orElse(null));
    }

    private NodeAnswer findNode(StatusReport report) {
        return report.answers().stream()
                .filter(node -> node.name().equals(name) || hasAddress(name, node))
                .findFirst()
                // An unreachable node whose id is unknown may be the requested one.
                .or(() -> report.answers().stream().filter(CheckCommand::hasUnknownId).findFirst())
                .orElseThrow(() -> unknownNodeError(report));
    }

    private static boolean hasAddress(String address, NodeAnswer node) {
        return node.endpoint().address().toString().equals(address);
    }

    private static boolean hasUnknownId(NodeAnswer node) {
        return node.name().isEmpty();
    }

    private ParameterException unknownNodeError(StatusReport report) {
        return new ParameterException(
                spec.commandLine(),
                "there is no node %s: expected one of %s"
                        .formatted(
                                PrintableText.quoted(name),
                                report.answers().stream()
                                        .map(NodeAnswer::name)
                                        .collect(Collectors.joining(", "))));
    }
}
