package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.json.LockJson;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;

/** Releases a lock by force, and waits until its holds have ended. */
@Command(
        name = "release",
        description = {
            "Releases a lock by force.",
            "Without --grace, a holder is told to stop at once, and the lock passes on when it has heard that or its lease has ended. Holders of Redis keys and reservations cannot be notified, so these need --grace. The release is recorded in the audit log."
        },
        footer = {
            "  raft-lock release nightly --force --grace 10s --reason 'job hangs'",
            "  raft-lock release orders/42 --force --token 36864",
            "  raft-lock release printers --force --session 7f000"
        },
        mixinStandardHelpOptions = true)
final class ReleaseCommand extends OneLockCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /**
     * How long to wait by default after the holds' deadline. The extra time is needed because an
     * unresponsive client keeps a cached lock until its session ends.
     */
    private static final Duration DEFAULT_EXTRA_WAIT = Duration.ofMinutes(1);

    @Option(
            names = "--force",
            description = "Release the lock. Without this option, the holder is only shown.")
    private boolean isForced;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            description =
                    "How long the holders have to finish. The lock then passes on, even if they have not heard of the release.")
    private @Nullable Duration grace;

    @Option(
            names = "--reason",
            converter = Arguments.FreeText.class,
            paramLabel = "TEXT",
            description = "Reason to send to the holders and record in the audit log.")
    private String reason = "";

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "Release only the hold with this token, never a later one.")
    private @Nullable Long token;

    @Option(
            names = "--session",
            paramLabel = "SESSION",
            description =
                    "Release only the holds of this session. Required if several holds share the token.")
    private @Nullable SessionId session;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description =
                    "How long to wait for the holds to end before exiting with 8. Default: until one minute after their deadline.")
    private @Nullable Duration wait;

    /** Whether the cluster has turned out to need an explicit grace period. */
    private boolean isFormatTooOld;

    private record Hold(long token, SessionId session) {
        static Hold of(LockParty holder) {
            return new Hold(holder.token(), holder.session());
        }

        boolean isReservation() {
            return session.value() == 0;
        }
    }

    /** Polls the lock once to see whether the holds have ended. */
    private interface ReleaseCheck {
        ReleaseStatus run() throws InterruptedException;
    }

    private record ReleaseStatus(LockView view, boolean isReleased) {}

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        long graceMillis = GracePeriods.millis(grace);
        requireMaxBytes("--reason", reason, ProtocolLimits.MAX_METADATA_BYTES);
        String secret = cluster.adminSecretIfAny();
        LockView initialView = LockView.fetch(leader, secret, name);
        if (!isForced) {
            throw new CommandException(
                    initialView.summaryLine() + "; nothing was changed: add --force to release it");
        }
        List<Hold> holds = selectHolds(initialView);
        LongFunction<Request.ForceRelease> requestFor =
                holdToken ->
                        new Request.ForceRelease(
                                secret, initialView.lock().name(), holdToken, graceMillis, reason);
        // The selected hold may be missing because the leader truncated the list of holders.
        // Never send --token 0: no hold has that token, but the leader would read it as "all
        // holds".
        if (holds.isEmpty() && hasUnlistedHolders(initialView) && (token == null || token != 0)) {
            return releaseUnlisted(
                    leader, requestFor.apply(token == null ? 0 : token), initialView);
        }
        if (holds.isEmpty()) {
            print("unchanged", holds, initialView, "nothing to do");
            return ExitCode.OK;
        }
        // Release by token, so that a retried request cannot affect the next holder.
        boolean hasFoundHold = false;
        for (long holdToken : tokens(holds)) {
            hasFoundHold |= release(leader, requestFor.apply(holdToken), holds);
        }
        ReleaseStatus finalStatus =
                awaitRelease(
                        announceDeadline(LockView.fetch(leader, secret, name), holds),
                        () -> {
                            LockView view = LockView.fetch(leader, secret, name);
                            return new ReleaseStatus(view, remainingHolders(view, holds).isEmpty());
                        });
        if (finalStatus.isReleased() && token == null && hasUnlistedHolders(initialView)) {
            print(
                    "unfinished",
                    holds,
                    finalStatus.view(),
                    "released the oldest holds; repeat this for the others");
            return ExitCode.NOT_FINISHED;
        }
        if (!hasFoundHold && finalStatus.isReleased()) {
            print("unchanged", List.of(), finalStatus.view(), "the hold had already ended");
            return ExitCode.OK;
        }
        return report(holds, finalStatus);
    }

    /**
     * Ends holds that the leader did not list because the lock has too many holders. The forced
     * release gives each of these holds a deadline, because only a cached hold is exempt, and a
     * lock with several holders cannot be cached. A hold may outlast its deadline, because it ends
     * only when the cluster commits its expiry.
     */
    private int releaseUnlisted(
            LeaderCalls leader, Request.ForceRelease request, LockView initialView)
            throws InterruptedException {
        if (!expectDoneOrNotHolder(ask(leader, request, session))) {
            print("unchanged", List.of(), initialView, "nothing to do");
            return ExitCode.OK;
        }
        long clockMillis = LockView.fetch(leader, request.secret(), name).clockMillis();
        long deadlineMillis =
                clockMillis
                        + (grace == null ? 0 : grace.toMillis())
                        + ProtocolLimits.FORCED_STOP_MILLIS;
        return report(
                List.of(),
                awaitRelease(
                        Duration.ofMillis(deadlineMillis - clockMillis),
                        () -> checkUnlisted(leader, request, deadlineMillis)));
    }

    private ReleaseStatus checkUnlisted(
            LeaderCalls leader, Request.ForceRelease request, long deadlineMillis)
            throws InterruptedException {
        LockView view = LockView.fetch(leader, request.secret(), name);
        if (view.isFree() || view.clockMillis() <= deadlineMillis) {
            return new ReleaseStatus(view, view.isFree());
        }
        return isExpiryPending(leader, request, deadlineMillis)
                ? new ReleaseStatus(view, false)
                : new ReleaseStatus(LockView.fetch(leader, request.secret(), name), true);
    }

    /**
     * Returns whether an unlisted hold still exists after its deadline. If {@code --session} is
     * given without {@code --token}, this lists the session's locks, because repeating the release
     * would also end the session's later holds. Otherwise it repeats the release request, which is
     * refused once the hold is gone.
     */
    private boolean isExpiryPending(
            LeaderCalls leader, Request.ForceRelease request, long deadlineMillis)
            throws InterruptedException {
        if (token != null || session == null) {
            return expectDoneOrNotHolder(ask(leader, request, session));
        }
        Response answer = leader.ask(new Request.ListLocksOfSession(request.secret(), session));
        return LeaderCalls.expect(answer, Response.Waits.class).locks().stream()
                .filter(lock -> lock.name().equals(request.name()))
                .flatMap(lock -> lock.holders().stream())
                .anyMatch(
                        holder ->
                                grace == null
                                        // Its deadline depends on the session's TTL.
                                        ? holder.untilMillis() > 0
                                                && holder.sinceMillis()
                                                        <= deadlineMillis
                                                                - ProtocolLimits.FORCED_STOP_MILLIS
                                        : 0 < holder.untilMillis()
                                                && holder.untilMillis() <= deadlineMillis);
    }

    /** Sends the release, for the holds of one session or of any. */
    private Response ask(
            LeaderCalls leader, Request.ForceRelease request, @Nullable SessionId holder)
            throws InterruptedException {
        boolean waitsForHolder = request.graceMillis() == Request.ForceRelease.UNTIL_HEARD;
        Request.ForceRelease release =
                waitsForHolder && isFormatTooOld ? request.withoutGrace() : request;
        Response answer = leader.ask(holder == null ? release : release.ofSession(holder));
        if (waitsForHolder
                && !isFormatTooOld
                && LeaderCalls.isRefused(answer, ErrorCode.MALFORMED)) {
            isFormatTooOld = true;
            output.warn(
                    "before log format 9, the cluster cannot wait for the holder to hear of the release, so this is --grace 0s");
            return ask(leader, request, holder);
        }
        return answer;
    }

    /**
     * Says what the command is waiting for, and returns the time until the last of the holds ends.
     * An earlier release or a time limit may end them sooner than this release would.
     */
    private Duration announceDeadline(LockView view, List<Hold> holds) {
        List<LockParty> holders = remainingHolders(view, holds);
        if (holders.stream().anyMatch(holder -> holder.untilMillis() == 0)) {
            output.warn(
                    "the lock is cached, so it passes on when its client gives it back or its session ends");
            return grace == null ? Duration.ZERO : grace;
        }
        long leftMillis =
                holders.stream()
                        .mapToLong(holder -> holder.untilMillis() - view.clockMillis())
                        .reduce(0, Math::max);
        if (leftMillis > 0) {
            output.warn(
                    (grace == null && !isFormatTooOld
                                    ? "the hold ends when its holder confirms that it has stopped, or in %s, when it has heard or its lease has ended"
                                    : "the hold ends in %s at the latest")
                            .formatted(LockText.duration(leftMillis)));
        }
        return Duration.ofMillis(leftMillis);
    }

    private int report(List<Hold> holds, ReleaseStatus finalStatus) {
        if (!finalStatus.isReleased()) {
            print(
                    "unfinished",
                    holds,
                    finalStatus.view(),
                    "not released yet, but the cluster continues with the release");
            return ExitCode.NOT_FINISHED;
        }
        print("done", holds, finalStatus.view(), "released the hold");
        return ExitCode.OK;
    }

    /** Ends the holds that have the request's token, and returns whether there were any. */
    private boolean release(LeaderCalls leader, Request.ForceRelease request, List<Hold> holds)
            throws InterruptedException {
        if (session == null) {
            // The cluster refuses a release without a session if several holds share the token.
            Response answer = ask(leader, request, null);
            boolean isShared =
                    holds.stream().noneMatch(Hold::isReservation)
                            && LeaderCalls.isRefused(answer, ErrorCode.CHANGE_REFUSED);
            if (token != null || !isShared) {
                return expectDoneOrNotHolder(answer);
            }
        }
        boolean hasFoundHold = false;
        for (Hold hold : holds) {
            if (hold.token() == request.token()) {
                hasFoundHold |= expectDoneOrNotHolder(ask(leader, request, hold.session()));
            }
        }
        return hasFoundHold;
    }

    /** Returns whether the release has found its hold. */
    private static boolean expectDoneOrNotHolder(Response answer) {
        if (!LeaderCalls.isRefused(answer, ErrorCode.NOT_HOLDER)) {
            LeaderCalls.expect(answer, Response.Done.class);
        }
        return answer instanceof Response.Done;
    }

    /** Returns the holds to end. */
    private List<Hold> selectHolds(LockView view) {
        List<Hold> selectedHolds =
                view.lock().holders().stream().filter(this::isSelected).map(Hold::of).toList();
        if (token != null && session == null && selectedHolds.size() > 1) {
            throw new CommandException(
                    "several holds share token %d: add --session with a session listed by \"raft-lock lock\""
                            .formatted(token));
        }
        return selectedHolds;
    }

    private boolean isSelected(LockParty holder) {
        return (token == null || (holder.token() <= token && token <= holder.lastToken()))
                && (session == null || session.equals(holder.session()));
    }

    private static List<Long> tokens(List<Hold> holds) {
        return holds.stream().map(Hold::token).distinct().toList();
    }

    /** Whether the leader truncated the list of holders. */
    private static boolean hasUnlistedHolders(LockView view) {
        return view.lock().holderCount() > view.lock().holders().size();
    }

    /**
     * Returns those of the holds that remain. Reservations are matched by token alone, because a
     * hold that becomes a reservation loses its session.
     */
    private static List<LockParty> remainingHolders(LockView view, List<Hold> holds) {
        List<Long> tokens = tokens(holds);
        return view.lock().holders().stream()
                .filter(
                        holder ->
                                LockJson.isReservation(holder)
                                        ? tokens.contains(holder.token())
                                        : holds.contains(Hold.of(holder)))
                .toList();
    }

    private ReleaseStatus awaitRelease(Duration untilDeadline, ReleaseCheck check)
            throws InterruptedException {
        Duration limit = wait == null ? untilDeadline.plus(DEFAULT_EXTRA_WAIT) : wait;
        ProgressLines progress = new ProgressLines(output.err(), Duration.ofSeconds(5));
        long startNanos = System.nanoTime();
        while (true) {
            ReleaseStatus status = check.run();
            if (status.isReleased()
                    || Duration.ofNanos(System.nanoTime() - startNanos).compareTo(limit) >= 0) {
                return status;
            }
            progress.show("waiting for the hold to end: " + status.view().summaryLine());
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private void print(String outcome, List<Hold> holds, LockView view, String text) {
        ObjectNode json = JsonText.object().put("outcome", outcome);
        tokens(holds).stream().map(String::valueOf).forEach(json.putArray("tokens")::add);
        json.set("lock", view.json());
        output.print(json, text + "; now " + view.summaryLine());
    }
}
