package io.raftlock.cli;

import io.raftlock.cli.run.JobControl;
import io.raftlock.cli.run.LockedRun;
import io.raftlock.cli.run.ReportWriter;
import io.raftlock.cli.run.RunListener;
import io.raftlock.cli.run.Wanted;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockException;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.server.config.DurationText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Runs a command under a lock. */
@Command(
        name = "run",
        description = {
            "Runs a command under a lock.",
            "The fencing token is passed in RAFT_LOCK_TOKEN. The command and all its processes are"
                    + " stopped before the lock can pass to another holder. Exits with the"
                    + " command's exit code, or with 75 if the lock was not acquired, 76 if it was"
                    + " lost, and 69 if the cluster is unavailable."
        },
        showEndOfOptionsDelimiterInUsageHelp = true,
        customSynopsis = "raft-lock run [OPTIONS] LOCK -- COMMAND...",
        footer = {
            "  raft-lock run deploy --wait 10m -- ./deploy.sh production",
            "  raft-lock run nightly -n -q -E 0 --min-hold 5m -- ./report.sh",
            "  raft-lock run exports --permits 3 -- ./export.sh",
            "  raft-lock run orders -- sh -c './store --token $RAFT_LOCK_TOKEN'"
        },
        mixinStandardHelpOptions = true)
final class RunCommand implements Callable<Integer> {
    /** The client's request timeout, which is long enough for several elections. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    /**
     * The minimum session TTL. When the lock is being lost, the command's processes have only a
     * tenth of the TTL to exit after they are killed.
     */
    private static final Duration MIN_TTL = Duration.ofSeconds(2);

    private static final Duration MAX_TTL =
            Duration.ofMillis(ProtocolLimits.MAX_SESSION_TTL_MILLIS);
    private static final int MAX_EXIT_CODE = 255;

    /**
     * The timeout of the ping in {@link #checkCompatibility}. A healthy cluster responds sooner.
     */
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);

    private final JobControl.Source controls;

    @Spec private CommandSpec spec;

    @Mixin private ConnectionOptions cluster;

    @Parameters(
            index = "0",
            paramLabel = "LOCK",
            converter = LockNameConverter.class,
            description = "Name of the lock.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            converter = Arguments.FreeText.class,
            description = "The command and its arguments. They are not interpreted by a shell.")
    private List<String> command = List.of();

    @Option(
            names = {"-w", "--wait"},
            paramLabel = "TIME",
            description = "How long to wait for the lock; 0s does not wait. Default: no limit.")
    private @Nullable Duration wait;

    @Option(
            names = {"-n", "--nonblock"},
            description = "Do not wait; the same as --wait 0s.")
    private boolean isNonblocking;

    @Option(
            names = {"-E", "--conflict-exit-code"},
            paramLabel = "CODE",
            description =
                    "Exit code if the lock is held by another owner (default: 75). Not used"
                            + " for an outage.")
    private int conflictCode = ExitCode.NOT_ACQUIRED;

    @Option(
            names = {"-q", "--quiet"},
            description =
                    "Do not report that the lock is held by another owner. Failures are"
                            + " still reported.")
    private boolean isQuiet;

    @ArgGroup private RunMode mode = new RunMode();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description =
                    "How long the lock stays held if this machine dies (default: 10s). A longer TTL lets the command survive longer outages.")
    private Duration ttl = Duration.ofSeconds(10);

    @Option(
            names = "--min-hold",
            paramLabel = "TIME",
            description = "Keep the lock for at least this long, even if the command ends sooner.")
    private Duration minHold = Duration.ZERO;

    @Option(
            names = "--metadata",
            converter = Arguments.FreeText.class,
            paramLabel = "TEXT",
            description =
                    "Text shown to anyone who inspects the lock. Default: the name of the"
                            + " command.")
    private @Nullable String metadata;

    @Option(names = "--json", description = "Report events as JSON lines on standard error.")
    private boolean isJson;

    RunCommand(JobControl.Source controls) {
        this.controls = controls;
    }

    @Override
    public Integer call() throws InterruptedException {
        CommandLine commandLine = spec.commandLine();
        try (ReportWriter err = new ReportWriter(commandLine.getErr())) {
            JobControl control = controls.open();
            validateOptions(commandLine.getParseResult().originalArgs());
            int exitCode = runAndReport(control, err);
            err.drain(control);
            return exitCode;
        } catch (IOException failure) {
            throw cannotRun(failure);
        }
    }

    private static CommandException cannotRun(IOException failure) {
        return new CommandException(
                "cannot run a command (%s): this requires the raft-lock script, and Linux with bash and setsid on the PATH"
                        .formatted(failure.getMessage()));
    }

    /** Reports failures like events, so that a signal still ends a run whose output is blocked. */
    private int runAndReport(JobControl control, ReportWriter err) throws InterruptedException {
        try {
            return run(control, new RunReport(name, isJson, isQuiet, err));
        } catch (RuntimeException failure) {
            StringWriter text = new StringWriter();
            int exitCode = Main.reportFailure(failure, new PrintWriter(text));
            err.println(text.toString().stripTrailing());
            return exitCode;
        }
    }

    private int run(JobControl control, RunListener report) throws InterruptedException {
        try {
            RaftLockClient client =
                    cluster.clientBuilder()
                            .clientName("raft-lock run")
                            .sessionTtl(ttl)
                            .requestTimeout(REQUEST_TIMEOUT)
                            .build();
            try {
                Wanted lockToAcquire = mode.selectLock(client, name, options());
                checkCompatibility(client);
                Runnable ping = () -> client.ping(REQUEST_TIMEOUT);
                return new LockedRun(lockToAcquire, ping, ttl, conflictCode, control, report)
                        .run(command, isNonblocking ? Duration.ZERO : wait);
            } finally {
                // No process of the command is left, so there is no holder to wait for.
                client.close(Duration.ZERO);
            }
        } catch (IOException failure) {
            throw cannotRun(failure);
        } catch (LockRefusedException refused) {
            throw new CommandException(explain(refused));
        } catch (IllegalArgumentException invalid) {
            throw new CommandException(invalid);
        } catch (LockException unavailable) {
            throw new CommandException(
                    ExitCode.UNAVAILABLE, "the command was not run: " + unavailable.getMessage());
        }
    }

    /**
     * Reports a mistake in the TLS options, or nodes that are too old. Either would otherwise leave
     * the client retrying until it times out.
     *
     * @throws CommandException if waiting would not help
     */
    private void checkCompatibility(RaftLockClient client) {
        try {
            Duration _ = client.ping(PING_TIMEOUT);
        } catch (LockException unanswered) {
            // The probe throws if the nodes require TLS or are too old. If another failure
            // persists, the caller's next request reports it.
            try (StatusProbe probe = new StatusProbe(cluster.anonymousCalls())) {
                List<Endpoint> nodes = cluster.resolve();
                Optional<String> rejection = probe.ask(nodes).rejectedCertificates();
                for (int tried = nodes.size(); rejection.isPresent(); tried += nodes.size()) {
                    if (tried >= LeaderCalls.MAX_WRONG_NODES_IN_A_ROW) {
                        throw new CommandException(ExitCode.UNAVAILABLE, rejection.get());
                    }
                    rejection = probe.ask(nodes).rejectedCertificates();
                }
            }
        }
    }

    private static String explain(LockRefusedException refused) {
        String message = String.valueOf(refused.getMessage());
        if (refused.code() == RefusalCode.INVALID_TTL) {
            return "--ttl: " + message;
        }
        if (refused.code() == RefusalCode.WRONG_KIND) {
            return message
                    + " (all commands that use one name must pass the same --permits, or must all"
                    + " pass --shared or --exclusive)";
        }
        return refused.code() == RefusalCode.DENIED && message.contains("credentials")
                ? message + " (with --user and --secret-file, or --cert and --key)"
                : message;
    }

    private void validateOptions(List<String> originalArgs) {
        // Without "--", the command's options could be mistaken for ours.
        int delimiter = originalArgs.indexOf("--");
        if (delimiter < 0 || delimiter >= originalArgs.size() - command.size()) {
            throw new CommandException(
                    "expected -- between the lock and the command, as in: raft-lock run nightly -- ./report.sh");
        }
        if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
            throw new CommandException(
                    "--ttl: found %s, expected at least %s and at most %s"
                            .formatted(
                                    DurationText.format(ttl),
                                    DurationText.format(MIN_TTL),
                                    DurationText.format(MAX_TTL)));
        }
        if (conflictCode < 0 || conflictCode > MAX_EXIT_CODE) {
            throw new CommandException(
                    "--conflict-exit-code: found %d, expected 0 to %d"
                            .formatted(conflictCode, MAX_EXIT_CODE));
        }
        if (isNonblocking && wait != null) {
            throw new CommandException("--nonblock and --wait cannot be combined: use one of them");
        }
    }

    private AcquireOptions options() {
        // The default metadata omits the arguments, which may contain secrets.
        AcquireOptions options =
                AcquireOptions.defaults().metadata(metadata == null ? command.get(0) : metadata);
        return minHold.isZero() ? options : options.minHold(minHold);
    }
}
