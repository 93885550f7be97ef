package io.raftlock.cli;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSummary;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;

/** Ends the session of a client. */
@Command(
        name = "end-session",
        description = {
            "Ends a session, and waits for that.",
            "The client is told to stop at once. Its locks pass on when it confirms that it has, or when its lease has ended."
        },
        footer = {
            "  raft-lock end-session 7f000 --reason 'hangs'",
            "  raft-lock end-session 7f000 --grace 0s --reason 'host3 is switched off'"
        },
        mixinStandardHelpOptions = true)
final class EndSessionCommand extends LeaderCommand {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** How long to wait by default beyond the session's TTL, for failovers. */
    private static final Duration DEFAULT_EXTRA_WAIT = Duration.ofMinutes(1);

    @Parameters(
            paramLabel = "SESSION",
            description = "Id of the session, as shown by \"sessions\".")
    private SessionId session;

    @Option(
            names = "--reason",
            converter = Arguments.FreeText.class,
            paramLabel = "TEXT",
            description = "Reason to record in the audit log and the history.")
    private String reason = "";

    @Option(names = "--grace", paramLabel = "TIME", description = GracePeriods.OF_SESSIONS)
    private @Nullable Duration grace;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description =
                    "How long to wait for the session to end before exiting with 8. Default: one minute more than its TTL.")
    private @Nullable Duration wait;

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        Request.EndSession request =
                new Request.EndSession(
                        cluster.adminSecret(),
                        session,
                        requireMaxBytes("--reason", reason, ProtocolLimits.MAX_METADATA_BYTES),
                        GracePeriods.millis(grace));
        boolean waitsForClient = GracePeriods.checkWaitsForClients(leader, grace, output);
        Response answer = leader.ask(request);

        if (LeaderCalls.isRefused(answer, ErrorCode.SESSION_EXPIRED)) {
            print("unchanged", "nothing to do: there is no session " + session);
            return ExitCode.OK;
        }
        LeaderCalls.expect(answer, Response.SessionClosed.class);
        if (waitsForClient && !awaitEnd(leader, request.secret())) {
            print(
                    "unfinished",
                    "session %s has not ended yet, but the cluster continues to end it"
                            .formatted(session));
            return ExitCode.NOT_FINISHED;
        }
        print("done", "ended session " + session);
        return ExitCode.OK;
    }

    private boolean awaitEnd(LeaderCalls leader, String secret) throws InterruptedException {
        SessionSummary ending = find(leader, secret);
        if (ending == null) {
            return true;
        }

        Duration ttl = Duration.ofMillis(ending.ttlMillis());
        output.warn(
                "the session ends when its client confirms that it has stopped, or else when %s"
                        .formatted(
                                grace == null || ttl.compareTo(grace) < 0
                                        ? "its lease has ended (the TTL is %s)"
                                                .formatted(LockText.duration(ttl.toMillis()))
                                        : "the grace period is over"));

        Duration limit = wait == null ? ttl.plus(DEFAULT_EXTRA_WAIT) : wait;
        ProgressLines progress = new ProgressLines(output.err(), Duration.ofSeconds(5));
        long startNanos = System.nanoTime();
        while (ending != null
                && Duration.ofNanos(System.nanoTime() - startNanos).compareTo(limit) < 0) {
            progress.show("waiting for the session to end: %s holding".formatted(ending.holds()));
            Thread.sleep(POLL_INTERVAL);
            ending = find(leader, secret);
        }
        return ending == null;
    }

    private @Nullable SessionSummary find(LeaderCalls leader, String secret)
            throws InterruptedException {
        // Sessions are listed by id, and a cursor is the id after which its page begins.
        Request page = new Request.ListSessions(secret, Long.toString(session.value() - 1), 1);
        return leader.ask(page, Response.Sessions.class).sessions().stream()
                .filter(listed -> listed.id().equals(session))
                .findAny()
                .orElse(null);
    }

    private void print(String outcome, String text) {
        output.print(
                JsonText.object().put("session", session.toString()).put("outcome", outcome), text);
    }
}
