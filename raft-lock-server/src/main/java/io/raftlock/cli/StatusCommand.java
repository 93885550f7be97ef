package io.raftlock.cli;

import io.raftlock.server.ExitCode;
import io.raftlock.server.config.DurationText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;

/** Shows the status of each node of a cluster. */
@Command(
        name = "status",
        description = {
            "Shows the status of each node.",
            "Exits with 0 if a node leads, 1 if none does, 4 if replicas differ, and 5 if a node runs that is not a member."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "  raft-lock status --endpoints host1:7401",
            "  raft-lock status --wait 30s --json"
        })
final class StatusCommand implements Callable<Integer> {
    /** Between two requests to a node. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    @Spec private @Nullable CommandSpec spec;

    @Mixin private @Nullable Targets targets;

    @Option(names = "--json", description = "Print JSON instead of a table.")
    private boolean json;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "How long to wait for a leader, such as 30s.")
    private Duration wait = Duration.ZERO;

    static final class TimeConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            try {
                return DurationText.parse(text);
            } catch (IllegalArgumentException wrong) {
                throw new TypeConversionException(wrong.getMessage());
            }
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        StatusReport report = ask(Objects.requireNonNull(targets));
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        if (json) {
            out.println(StatusJson.render(report));
        } else {
            StatusText.render(report).forEach(out::println);
        }
        out.flush();
        warnOfExposure(report);
        if (!report.differences().isEmpty()) {
            return ExitCode.REPLICAS_DIFFER;
        }
        if (report.leader().isEmpty()) {
            return ExitCode.NO_LEADER;
        }
        return report.membership().differences().isEmpty() ? ExitCode.OK : ExitCode.MEMBERS_DIFFER;
    }

    /** Not on the standard output, which programs read. */
    private void warnOfExposure(StatusReport report) {
        List<String> exposed = report.reachedByOthers();
        if (!exposed.isEmpty() && Objects.requireNonNull(targets).isExposureUnmeant()) {
            Objects.requireNonNull(spec)
                    .commandLine()
                    .getErr()
                    .printf(
                            "insecure: %s take connections from other machines without TLS: see"
                                    + " docs/security.md%n",
                            String.join(", ", exposed));
        }
    }

    private StatusReport ask(Targets nodes) throws InterruptedException {
        List<Endpoint> endpoints = nodes.resolve();
        long startNanos = System.nanoTime();
        try (StatusProbe probe = new StatusProbe(nodes.calls())) {
            StatusReport report = probe.ask(endpoints);
            while (report.leader().isEmpty() && System.nanoTime() - startNanos < wait.toNanos()) {
                Thread.sleep(PAUSE.toMillis());
                report = probe.ask(endpoints);
            }
            return report;
        }
    }
}
