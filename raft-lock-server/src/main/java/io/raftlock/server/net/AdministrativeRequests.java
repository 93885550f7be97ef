package io.raftlock.server.net;

import static io.raftlock.server.net.AuditText.because;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.session.NodeClock;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Authorizes and serves the requests that need the right to administer the cluster or to release a
 * lock by force. For use by any thread.
 */
final class AdministrativeRequests {
    /**
     * Until a forced release is applied, keep-alives renew the holder's lease without telling it,
     * and in log format 9 the release sets the deadline itself. At most this much of that time
     * counts towards the deadline, out of the holder's time to stop.
     */
    private static final long MAX_UNTOLD_MILLIS = ProtocolLimits.FORCED_STOP_MILLIS / 2;

    private static final Response NO_GRACE_PERIODS =
            new Response.Refused(
                    ErrorCode.CHANGE_REFUSED,
                    "before log format 10, this can only take effect at once: pass --grace 0s (graceMillis over HTTP), or upgrade all nodes and run \"raft-lock finalize-upgrade\"");

    private final Administration administration;
    private final Permissions permissions;
    private final ReplicatedLog log;
    private final NodeClock clock;
    private final CommonFormat format;
    private final AdministrativePages pages;
    private final Answers answers;
    private final EarlyGrants earlyGrants;

    AdministrativeRequests(
            Administration administration,
            Permissions permissions,
            ReplicatedLog log,
            NodeClock clock,
            CommonFormat format,
            ClientQuotas quotas,
            Answers answers,
            EarlyGrants earlyGrants) {
        pages = new AdministrativePages(log, quotas);
        this.administration = administration;
        this.permissions = permissions;
        this.log = log;
        this.clock = clock;
        this.format = format;
        this.answers = answers;
        this.earlyGrants = earlyGrants;
    }

    /** Serves a request that needs the right to administer the cluster. */
    void administer(ClientConnection connection, RequestFrame frame, Consumer<Call> handler) {
        authorize(
                connection,
                frame,
                List.of(),
                () -> "\"%s\" may not administer the cluster".formatted(connection.caller().name()),
                handler);
    }

    void forceRelease(ClientConnection connection, RequestFrame frame, Request.ForceRelease force) {
        LockName name = force.name();
        // Locks that were acquired together are also released together.
        List<LockName> affectedLocks =
                log.read(state -> state.oldestHold(name))
                        .map(hold -> hold.claim().lock().names())
                        .orElse(List.of(name));
        Supplier<String> denialMessage =
                () ->
                        RefusalText.mayNot(
                                connection.caller().name(),
                                mayForceRelease(connection.caller(), name)
                                        ? "free the locks that are held together with"
                                        : "free",
                                List.of(name));
        Command command =
                new Command.ForceRelease(
                        name, force.token(), force.graceMillis(), force.reason(), force.session());
        authorize(
                connection,
                frame,
                affectedLocks,
                denialMessage,
                call ->
                        call.propose(
                                call.withAttribution(command, force.reason()),
                                AuditText.of(force)));
    }

    void forceDelete(ClientConnection connection, RequestFrame frame, Request.ForceDelete delete) {
        Caller caller = connection.caller();
        Supplier<String> denialMessage =
                () ->
                        RefusalText.mayNot(
                                caller.name(),
                                "delete",
                                delete.names().stream()
                                        .filter(name -> !mayForceRelease(caller, name))
                                        .toList());
        authorize(connection, frame, delete.names(), denialMessage, call -> call.delete(delete));
    }

    /**
     * Serves the request if the caller has the required right or the admin secret, and denies it
     * otherwise.
     *
     * @param affectedLocks the locks that the request frees or deletes; if empty, the caller must
     *     be an administrator
     * @param denialMessage explains the denial to a caller with user credentials
     */
    private void authorize(
            ClientConnection connection,
            RequestFrame frame,
            List<LockName> affectedLocks,
            Supplier<String> denialMessage,
            Consumer<Call> handler) {
        Caller caller = connection.caller();
        long callId = frame.callId();
        boolean hasRight =
                affectedLocks.isEmpty()
                        ? permissions.allows(caller, Right.Action.ADMINISTER, "")
                        : affectedLocks.stream().allMatch(name -> mayForceRelease(caller, name));
        boolean isRescue = isBackupFromMemory(frame.request());
        if (hasRight
                || (isRescue && permissions.allowsLocally(caller, Right.Action.ADMINISTER, ""))) {
            handler.accept(new Call(connection, callId, caller.name()));
            return;
        }
        String secret = ((Request.Administrative) frame.request()).secret();
        Response.Refused refusal = administration.objectionTo(secret);
        boolean reliesOnCredentials = secret.isEmpty() && caller.hasCredentials();
        if (refusal == null) {
            handler.accept(new Call(connection, callId, Permissions.ADMIN_SECRET_USER.name()));
        } else if ((reliesOnCredentials || !affectedLocks.isEmpty())
                && !log.isLeading()
                && !isRescue) {
            // Only the leader is sure to have the current rights.
            connection.send(callId, answers.notLeader());
        } else if (reliesOnCredentials && permissions.isUnknown(caller)) {
            connection.send(callId, permissions.unauthenticated(caller));
        } else {
            connection.send(
                    callId,
                    permissions.denied(
                            caller, reliesOnCredentials ? denialMessage.get() : refusal.message()));
        }
    }

    /** Whether this node has lost its files, and is asked for more than a leader's new backup. */
    private boolean isBackupFromMemory(Request request) {
        return request instanceof Request.ReadBackup read
                && read.offset() != 0
                && log.timeSinceDataLoss().isPresent();
    }

    private boolean mayForceRelease(Caller caller, LockName name) {
        return permissions.allows(caller, Right.Action.FREE, name.value());
    }

    /** An authorized request. */
    final class Call {
        private final ClientConnection connection;
        private final long callId;

        /** The name to which the audit log and the history attribute the request. */
        private final String actor;

        private Call(ClientConnection connection, long callId, String actor) {
            this.connection = connection;
            this.callId = callId;
            this.actor = actor;
        }

        /**
         * Proposes the command and responds with its outcome.
         *
         * @param action a past-tense description for the audit log
         */
        void propose(Command command, String action) {
            if (!checkCanPropose(command)) {
                return;
            }
            long clockLimit =
                    setsDeadlineTooEarly(command)
                            ? clock.cluster().limit(MAX_UNTOLD_MILLIS, clock.nanos())
                            : 0;
            earlyGrants.suspend();
            log.propose(
                    command,
                    verdict -> {
                        earlyGrants.resume();
                        if (clockLimit != 0) {
                            clock.cluster().lift(clockLimit, clock.nanos());
                        }
                        if (verdict instanceof Verdict.Done done
                                && done.outcome() instanceof Outcome.Overtaken) {
                            // Another request has made the same change.
                            answer(new Response.Done());
                            return;
                        }
                        if (verdict instanceof Verdict.Unknown) {
                            audit("may have " + action);
                        } else if (verdict instanceof Verdict.Done done
                                && !(done.outcome() instanceof Outcome.Refused)) {
                            audit(action);
                        }
                        answers.answer(connection, callId, /* number= */ 0, verdict);
                    });
        }

        private boolean setsDeadlineTooEarly(Command command) {
            return !format.supports(Snapshot.ENDINGS_FORMAT)
                    && command instanceof Command.Attributed(_, _, Command.ForceRelease force)
                    && force.graceMillis() == Request.ForceRelease.UNTIL_HEARD;
        }

        /** Attaches the actor and the reason for the history. */
        Command withAttribution(Command command, String reason) {
            return new Command.Attributed(actor, reason, command);
        }

        /** Before log format 10, a command without a grace period has the effect of one of zero. */
        private long inFormat(long graceMillis) {
            return graceMillis == 0 && !format.supports(Snapshot.ENDINGS_FORMAT)
                    ? Request.ForceRelease.UNTIL_HEARD
                    : graceMillis;
        }

        void changeUser(Request.ChangeUser request) {
            UserChange change = request.change();
            Command command = new Command.ChangeUser(change, inFormat(request.graceMillis()));
            propose(
                    switch (change) {
                        case UserChange.Remove _ ->
                                withAttribution(command, "the user was removed");
                        case UserChange.Renew _ ->
                                withAttribution(command, "the user's secret was renewed");
                        case UserChange.Add _, UserChange.Grant _, UserChange.Revoke _ -> command;
                    },
                    AuditText.of(change) + AuditText.grace(request.graceMillis()));
        }

        /** Delegates a request about nodes, rather than locks, to the {@link Administration}. */
        void delegate(Request request) {
            administration.handle(
                    request,
                    response -> {
                        AuditText.of(request, response).ifPresent(this::audit);
                        answer(response);
                    });
        }

        void finalizeUpgrade(int newestFormat) {
            if (!log.isLeading()) {
                answer(answers.notLeader());
            } else if (format.supports(newestFormat)) {
                answer(new Response.Done());
            } else {
                administration.handle(
                        new Request.DescribeCluster(),
                        cluster -> raiseFormat(newestFormat, cluster));
            }
        }

        /**
         * Raises the log format if all members are reachable and support the new format. The format
         * that an unreachable member last reported cannot be trusted, because that member may
         * restart with the old release.
         */
        private void raiseFormat(int newestFormat, Response cluster) {
            List<String> unreachableIds =
                    cluster instanceof Response.ClusterView view
                            ? view.members().stream()
                                    .filter(each -> !each.isReachable())
                                    .map(each -> each.member().addresses().id())
                                    .toList()
                            : List.of();
            if (!unreachableIds.isEmpty()) {
                answer(
                        new Response.Refused(
                                ErrorCode.CHANGE_REFUSED,
                                "cannot reach %s: start all members with the new release first"
                                        .formatted(String.join(", ", unreachableIds))));
            } else if (log.formatOfAll() < newestFormat) {
                answer(
                        new Response.Refused(
                                ErrorCode.CHANGE_REFUSED,
                                "a member cannot read log format %s: upgrade the nodes that \"raft-lock status\" shows without this version"
                                        .formatted(newestFormat)));
            } else {
                propose(
                        new Command.RaiseFormat(newestFormat),
                        "finalized the upgrade to log format " + newestFormat);
            }
        }

        void listUsers(Request.ListUsers listRequest) {
            answer(log.isLeading() ? pages.users(listRequest.after()) : answers.notLeader());
        }

        void listQuotas(Request.ListQuotas listRequest) {
            answer(log.isLeading() ? pages.quotas(listRequest.skip()) : answers.notLeader());
        }

        void endSession(Request.EndSession end) {
            SessionId session = end.session();
            Optional<Command> closeCommand = log.read(state -> state.closing(session));
            if (closeCommand.isPresent()) {
                boolean endsAtOnce =
                        end.graceMillis() <= 0 && !format.supports(Snapshot.ENDINGS_FORMAT);
                Command command =
                        endsAtOnce
                                ? closeCommand.get()
                                : new Command.EndSession(session, end.graceMillis());
                propose(withAttribution(command, end.reason()), AuditText.of(end));
            } else {
                // A newer leader may know the session, so confirm leadership first.
                log.confirmLeadership(
                        confirmed ->
                                answer(
                                        confirmed
                                                ? answers.sessionExpired(session)
                                                : answers.notLeader()));
            }
        }

        private void delete(Request.ForceDelete delete) {
            List<LockName> names = delete.names();
            if (names.isEmpty() || names.size() > ProtocolLimits.MAX_NAMES_PER_DELETE) {
                answer(
                        new Response.Refused(
                                ErrorCode.MALFORMED,
                                "a request must delete from 1 to %s names"
                                        .formatted(ProtocolLimits.MAX_NAMES_PER_DELETE)));
                return;
            }

            long graceMillis = inFormat(delete.graceMillis());
            Function<LockName, Command> deletion =
                    name ->
                            withAttribution(
                                    new Command.ForceDelete(name, graceMillis), delete.reason());
            if (checkCanPropose(deletion.apply(names.get(0))) && checkGracePeriod(delete)) {
                ForcedDelete.propose(
                        log, names, deletion, result -> reportDeletion(result, delete));
            }
        }

        /** Refuses the whole request if the state machine would refuse one of its names. */
        private boolean checkGracePeriod(Request.ForceDelete delete) {
            Optional<LockName> reserved =
                    delete.graceMillis() == Request.ForceRelease.UNTIL_HEARD
                                    && format.supports(Snapshot.ENDINGS_FORMAT)
                            ? delete.names().stream().filter(this::isReserved).findFirst()
                            : Optional.empty();
            reserved.ifPresent(
                    name ->
                            answer(
                                    new Response.Refused(
                                            ErrorCode.CHANGE_REFUSED,
                                            "%s is a reservation or Redis key, whose holder cannot be notified: say how long it may still be working, with --grace"
                                                    .formatted(
                                                            RefusalText.quoted(List.of(name))))));
            return reserved.isEmpty();
        }

        private boolean isReserved(LockName name) {
            return log.read(state -> state.oldestHold(name))
                    .filter(Grant::isReservation)
                    .isPresent();
        }

        private void reportDeletion(ForcedDelete.Result result, Request.ForceDelete delete) {
            String details = AuditText.grace(delete.graceMillis()) + because(delete.reason());
            if (!result.deleted().isEmpty()) {
                audit("deleted " + RefusalText.quoted(result.deleted()) + details);
            }
            if (!result.unknown().isEmpty()) {
                audit("may have deleted " + RefusalText.quoted(result.unknown()) + details);
            }
            Verdict failure = result.failure();
            if (failure == null) {
                answer(new Response.Deleted(result.deleted().size()));
            } else {
                answers.answer(connection, callId, /* number= */ 0, failure);
            }
        }

        /** Returns whether the command can be proposed, and sends a refusal if not. */
        private boolean checkCanPropose(Command command) {
            Response refusal =
                    log.isLeading() ? format.refusalIfUnsupported(command) : answers.notLeader();
            if (refusal instanceof Response.Refused refused
                    && refused.code() == ErrorCode.UNSUPPORTED_VERSION
                    && command.requiredFormat() == Snapshot.ENDINGS_FORMAT) {
                refusal = NO_GRACE_PERIODS;
            }
            if (refusal != null) {
                answer(refusal);
            }
            return refusal == null;
        }

        private void answer(Response response) {
            connection.send(callId, response);
        }

        private void audit(String action) {
            permissions.audit().done(actor, connection.caller(), action);
        }
    }
}
