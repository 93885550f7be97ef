package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.DurationText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.util.List;

/** Takes a lock from its holders, and waits until their holds have ended. */
@Command(
        name = "release",
        description = {
            "Takes a lock from its holders.",
            "They are told first, and the audit log gets a line. A holder that does not hear it may work on: only its fencing token stops it."
        },
        footer = {
            "  raft-lock release nightly --force --grace 10s --reason 'job hangs'",
            "  raft-lock release orders/42 --force --token 36864"
        },
        mixinStandardHelpOptions = true)
final class ReleaseCommand extends LeaderCommand {
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** Beyond the grace. A cached lock stays with a silent client until its session ends. */
    private static final Duration USUAL_WAIT = Duration.ofMinutes(1);

    @Parameters(
            paramLabel = "LOCK",
            converter = LockNameConverter.class,
            description = "Name of the lock.")
    private String name = "";

    @Option(names = "--force", description = "Do it. Without this, the holder is only named.")
    private boolean isForced;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            converter = StatusCommand.TimeConverter.class,
            description = "How long the holders have to finish (default: 0s).")
    private Duration grace = Duration.ZERO;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "For the holders and the audit log.")
    private String reason = "";

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "End only the hold with this token, and never a later one.")
    private @Nullable Long token;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = StatusCommand.TimeConverter.class,
            description =
                    "How long to wait until the holds have ended; exits with 8 after that. Default: the grace and a minute.")
    private @Nullable Duration wait;

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        if (grace.toMillis() > ProtocolLimits.MAX_HOLD_MILLIS) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "--grace: found %s, expected at most ten years"
                            .formatted(DurationText.format(grace)));
        }
        String why = fitting("--reason", reason, ProtocolLimits.MAX_METADATA_BYTES);
        String secret = cluster.adminSecretIfAny();
        LockView before = LockView.ask(leader, secret, name);
        if (!isForced) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    before.sentence()
                            + "; nothing was changed: add --force to take it from its holders");
        }
        List<Long> tokens = tokens(before);
        if (tokens.isEmpty()) {
            print("unchanged", tokens, before, "nothing to do");
            return ExitCode.OK;
        }
        // Hold by hold, so that a repeated request cannot hit the next holder.
        for (long each : tokens) {
            Response answer =
                    leader.ask(
                            new Request.ForceRelease(
                                    secret, before.lock().name(), each, grace.toMillis(), why));
            if (!LeaderCalls.isRefused(answer, ErrorCode.NOT_HOLDER)) {
                LeaderCalls.expect(answer, Response.Done.class);
            }
        }
        LockView after = awaitEnd(leader, secret, tokens);
        if (isHeld(after, tokens)) {
            print("unfinished", tokens, after, "not released yet, but the cluster goes on with it");
            return ExitCode.NOT_FINISHED;
        }
        if (token == null && hasUnlisted(before)) {
            print(
                    "unfinished",
                    tokens,
                    after,
                    "released the " + tokens.size() + " oldest holds; repeat this for the others");
            return ExitCode.NOT_FINISHED;
        }
        print("done", tokens, after, "released the hold");
        return ExitCode.OK;
    }

    /** Returns the tokens of the holds to end. */
    private List<Long> tokens(LockView view) {
        Long only = token;
        List<Long> listed =
                view.lock().holders().stream()
                        .filter(
                                holder ->
                                        only == null
                                                || (holder.token() <= only
                                                        && only <= holder.lastToken()))
                        .map(LockParty::token)
                        .distinct()
                        .toList();
        if (listed.isEmpty() && hasUnlisted(view)) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "token %d is not among the holds that \"raft-lock lock\" lists: use end-session for a later one"
                            .formatted(only));
        }
        return listed;
    }

    private static boolean hasUnlisted(LockView view) {
        return view.lock().holderCount() > view.lock().holders().size();
    }

    private static boolean isHeld(LockView view, List<Long> tokens) {
        return view.lock().holders().stream().map(LockParty::token).anyMatch(tokens::contains);
    }

    private LockView awaitEnd(LeaderCalls leader, String secret, List<Long> tokens)
            throws InterruptedException {
        Duration limit = wait == null ? grace.plus(USUAL_WAIT) : wait;
        ProgressLines progress = new ProgressLines(output.err(), Duration.ofSeconds(5));
        long startNanos = System.nanoTime();
        while (true) {
            LockView now = LockView.ask(leader, secret, name);
            if (!isHeld(now, tokens)
                    || Duration.ofNanos(System.nanoTime() - startNanos).compareTo(limit) >= 0) {
                return now;
            }
            progress.show("waiting for the hold to end: " + now.sentence());
            Thread.sleep(PAUSE.toMillis());
        }
    }

    private void print(String outcome, List<Long> tokens, LockView now, String text) {
        ObjectNode json = JsonText.object().put("outcome", outcome);
        tokens.stream().map(String::valueOf).forEach(json.putArray("tokens")::add);
        json.set("lock", now.json());
        output.print(json, text + "; now " + now.sentence());
    }
}
