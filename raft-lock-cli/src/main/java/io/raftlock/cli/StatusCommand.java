package io.raftlock.cli;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.tls.CertificateStatus;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/** Shows the status of each node of a cluster. */
@Command(
        name = "status",
        description = {
            "Shows the status of each node.",
            "Exits with 0 if there is a leader, 1 if there is none, 4 if replicas differ, and 5 if the nodes belong to different clusters or one is not a member."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "  raft-lock status --endpoints host1:7401",
            "  raft-lock status --wait 30s --json"
        })
final class StatusCommand implements Callable<Integer> {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Mixin private Output output;

    @Mixin private ConnectionOptions targets;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "How long to wait for a leader, such as 30s.")
    private Duration wait = Duration.ZERO;

    @Override
    public Integer call() throws InterruptedException {
        List<Endpoint> endpoints = targets.resolve();
        try (StatusProbe probe = new StatusProbe(targets.anonymousCalls())) {
            StatusReport report = pollForLeader(probe, endpoints);
            Map<String, String> securityWarnings = probe.securityWarnings(report);
            output.print(StatusJson.render(report, securityWarnings), StatusText.render(report));
            report.rejectedCertificates().ifPresent(output::warn);
            securityWarnings.forEach(this::warn);
            probe.askEach(report, new Request.DescribeCertificates(), Response.Certificates.class)
                    .forEach(this::warnOfExpiry);
            return exitCode(report);
        }
    }

    private static int exitCode(StatusReport report) {
        if (report.split().isPresent()) {
            return ExitCode.MEMBERS_DIFFER;
        }
        if (!report.replicaDifferences().isEmpty()) {
            return ExitCode.REPLICAS_DIFFER;
        }
        if (report.leader().isEmpty()) {
            return ExitCode.NO_LEADER;
        }
        return report.membership().differences().isEmpty() ? ExitCode.OK : ExitCode.MEMBERS_DIFFER;
    }

    /** Warns on standard error, because scripts parse standard output. */
    private void warn(String node, String warning) {
        output.err().printf("insecure: %s %s: see docs/operate/security.md%n", node, warning);
    }

    private void warnOfExpiry(String node, Response.Certificates certificates) {
        for (String warning : certificates.warnings()) {
            output.err().printf("tls: %s: %s%n", node, CertificateStatus.withRemedy(warning));
        }
    }

    private StatusReport pollForLeader(StatusProbe probe, List<Endpoint> endpoints)
            throws InterruptedException {
        BooleanSupplier isOverdue = Polling.deadlineIn(wait);
        StatusReport report = probe.ask(endpoints);
        while (report.leader().isEmpty()
                && report.split().isEmpty()
                && report.rejectedCertificates().isEmpty()
                && !isOverdue.getAsBoolean()) {
            Thread.sleep(POLL_INTERVAL);
            report = probe.ask(endpoints);
        }
        return report;
    }
}
