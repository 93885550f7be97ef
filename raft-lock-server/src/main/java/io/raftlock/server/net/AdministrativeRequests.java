package io.raftlock.server.net;

import static io.raftlock.server.net.AuditText.because;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.QuotaUsage;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Authorizes and serves the requests that need the right to administer the cluster or to free a
 * lock. For use by any thread.
 */
final class AdministrativeRequests {
    /** The maximum number of users in a response, which must fit in one frame. */
    private static final int MAX_USERS = 500;

    private static final int MAX_USERS_BYTES = 60_000;
    private static final int FIXED_BYTES = 5;

    /**
     * The maximum number of quotas in a response. They fit in one frame even with the longest
     * names.
     */
    private static final int MAX_QUOTAS = 50;

    static final SessionId ANY_SESSION = new SessionId(0);

    private final Administration administration;
    private final Permissions permissions;
    private final ReplicatedLog log;
    private final CommonFormat format;
    private final ClientQuotas quotas;
    private final Answers answers;

    AdministrativeRequests(
            Administration administration,
            Permissions permissions,
            ReplicatedLog log,
            CommonFormat format,
            ClientQuotas quotas,
            Answers answers) {
        this.quotas = quotas;
        this.administration = administration;
        this.permissions = permissions;
        this.log = log;
        this.format = format;
        this.answers = answers;
    }

    /** Serves a request that needs the right to administer the cluster. */
    void administer(ClientConnection from, RequestFrame frame, Consumer<Call> serve) {
        admit(
                from,
                frame,
                List.of(),
                () -> "\"%s\" may not administer the cluster".formatted(from.caller().name()),
                serve);
    }

    void forceRelease(
            ClientConnection from,
            RequestFrame frame,
            Request.ForceRelease force,
            SessionId session) {
        LockName name = force.name();
        // Freeing one lock of a set frees them all.
        List<LockName> freed =
                log.read(state -> state.oldestHold(name))
                        .map(hold -> hold.claim().lock().names())
                        .orElse(List.of(name));
        Supplier<String> denialMessage =
                () ->
                        RefusalText.mayNot(
                                from.caller().name(),
                                mayFree(from.caller(), name)
                                        ? "free the locks that are held together with"
                                        : "free",
                                List.of(name));
        Command command =
                new Command.ForceRelease(
                        name, force.token(), force.graceMillis(), force.reason(), session);
        admit(
                from,
                frame,
                freed,
                denialMessage,
                call ->
                        call.propose(
                                call.attributed(command, force.reason()),
                                AuditText.of(force, session)));
    }

    void forceDelete(ClientConnection from, RequestFrame frame, Request.ForceDelete delete) {
        Caller caller = from.caller();
        Supplier<String> denialMessage =
                () ->
                        RefusalText.mayNot(
                                caller.name(),
                                "delete",
                                delete.names().stream()
                                        .filter(name -> !mayFree(caller, name))
                                        .toList());
        admit(from, frame, delete.names(), denialMessage, call -> call.delete(delete));
    }

    /**
     * Serves the request if the caller has the required right or the admin secret, and denies it
     * otherwise.
     *
     * @param freed the locks that the request frees or deletes; if empty, the caller must be an
     *     administrator
     * @param denialMessage explains the denial to a caller with user credentials
     */
    private void admit(
            ClientConnection from,
            RequestFrame frame,
            List<LockName> freed,
            Supplier<String> denialMessage,
            Consumer<Call> serve) {
        Caller caller = from.caller();
        long callId = frame.callId();
        boolean hasRight =
                freed.isEmpty()
                        ? permissions.allows(caller, Right.Action.ADMINISTER, "")
                        : freed.stream().allMatch(name -> mayFree(caller, name));
        if (hasRight) {
            serve.accept(new Call(from, callId, caller.name()));
            return;
        }
        String secret = ((Request.Administrative) frame.request()).secret();
        Response.Refused objection = administration.objectionTo(secret);
        boolean isUser = secret.isEmpty() && caller.hasCredentials();
        if (objection == null) {
            serve.accept(new Call(from, callId, Permissions.BY_SECRET.name()));
        } else if ((isUser || !freed.isEmpty()) && !log.isLeading()) {
            // Only the leader is sure to have the current rights.
            from.send(callId, answers.notLeader());
        } else {
            from.send(
                    callId,
                    permissions.denied(caller, isUser ? denialMessage.get() : objection.message()));
        }
    }

    private boolean mayFree(Caller caller, LockName name) {
        return permissions.allows(caller, Right.Action.FREE, name.value());
    }

    /** An authorized request. */
    final class Call {
        private final ClientConnection from;
        private final long id;

        /** The name to which the audit log and the history attribute the request. */
        private final String actor;

        private Call(ClientConnection from, long id, String actor) {
            this.from = from;
            this.id = id;
            this.actor = actor;
        }

        /**
         * Proposes the command and responds with its outcome.
         *
         * @param action a past-tense description for the audit log
         */
        void propose(Command command, String action) {
            if (!canPropose(command)) {
                return;
            }
            log.propose(
                    command,
                    verdict -> {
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
                        answers.answer(from, id, 0, verdict);
                    });
        }

        /** Attaches the actor and the reason for the history, if the log format supports it. */
        Command attributed(Command command, String reason) {
            Command attributed = new Command.Attributed(actor, reason, command);
            return format.includes(attributed.requiredFormat()) ? attributed : command;
        }

        void changeUser(UserChange change) {
            Command command = new Command.ChangeUser(change);
            propose(
                    change instanceof UserChange.Remove
                            ? attributed(command, "the user was removed")
                            : command,
                    AuditText.of(change));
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

        void finalizeUpgrade(int newest) {
            if (!log.isLeading()) {
                answer(answers.notLeader());
            } else if (format.includes(newest)) {
                answer(new Response.Done());
            } else {
                administration.handle(
                        new Request.DescribeCluster(), cluster -> raiseFormat(newest, cluster));
            }
        }

        /**
         * Raises the log format if all members are reachable and support it. A member that is down
         * may restart with the old release, whatever it last reported.
         */
        private void raiseFormat(int newest, Response cluster) {
            List<String> down =
                    cluster instanceof Response.ClusterView view
                            ? view.members().stream()
                                    .filter(each -> !each.isReachable())
                                    .map(each -> each.member().addresses().id())
                                    .toList()
                            : List.of();
            if (!down.isEmpty()) {
                answer(
                        new Response.Refused(
                                ErrorCode.CHANGE_REFUSED,
                                "cannot reach %s: start all members with the new release first"
                                        .formatted(String.join(", ", down))));
            } else if (log.formatOfAll() < newest) {
                answer(
                        new Response.Refused(
                                ErrorCode.CHANGE_REFUSED,
                                "a member cannot read log format %d: upgrade the nodes that \"raft-lock status\" shows without this version"
                                        .formatted(newest)));
            } else {
                propose(
                        new Command.RaiseFormat(newest),
                        "finalized the upgrade to log format " + newest);
            }
        }

        void listUsers(Request.ListUsers list) {
            answer(log.isLeading() ? users(list.after()) : answers.notLeader());
        }

        void listQuotas(Request.ListQuotas list) {
            answer(log.isLeading() ? quotas(list.skip(), from.version()) : answers.notLeader());
        }

        void endSession(Request.EndSession end) {
            SessionId session = end.session();
            Optional<Command> closing = log.read(state -> state.closing(session));
            if (closing.isPresent()) {
                propose(
                        attributed(closing.get(), end.reason()),
                        "ended the session " + session + because(end.reason()));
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
                                "a request must delete from 1 to %d names"
                                        .formatted(ProtocolLimits.MAX_NAMES_PER_DELETE)));
            } else if (canPropose(new Command.ForceDelete(names.get(0)))) {
                ForcedDelete.propose(
                        log,
                        names,
                        command -> attributed(command, delete.reason()),
                        result -> deleted(result, delete.reason()));
            }
        }

        private void deleted(ForcedDelete.Result result, String reason) {
            if (!result.deleted().isEmpty()) {
                audit("deleted " + RefusalText.quoted(result.deleted()) + because(reason));
            }
            if (!result.unknown().isEmpty()) {
                audit("may have deleted " + RefusalText.quoted(result.unknown()) + because(reason));
            }
            Verdict failure = result.failure();
            if (failure == null) {
                answer(new Response.Deleted(result.deleted().size()));
            } else {
                answers.answer(from, id, 0, failure);
            }
        }

        /** Returns whether the command can be proposed, and sends a refusal if not. */
        private boolean canPropose(Command command) {
            Response objection =
                    log.isLeading() ? format.objectionTo(command) : answers.notLeader();
            if (objection != null) {
                answer(objection);
            }
            return objection == null;
        }

        private void answer(Response response) {
            from.send(id, response);
        }

        private void audit(String action) {
            permissions.audit().done(actor, from.caller(), action);
        }
    }

    /**
     * Returns a page of quotas, omitting those that the client's protocol version cannot decode.
     */
    private Response quotas(int skip, int version) {
        List<QuotaUsage> counted =
                log.read(
                        state ->
                                state.quotas().table().all().stream()
                                        .filter(quota -> quota.resource().version() <= version)
                                        .skip(Math.max(0, skip))
                                        .limit(MAX_QUOTAS)
                                        .map(
                                                quota ->
                                                        new QuotaUsage(
                                                                quota, state.quotas().used(quota)))
                                        .toList());
        return new Response.Quotas(
                counted.stream()
                        .map(
                                each ->
                                        new QuotaUsage(
                                                each.quota(),
                                                each.used() + quotas.used(each.quota())))
                        .toList());
    }

    /** Returns as many users after the given name as fit in one response. */
    private Response.Users users(String after) {
        List<Response.User> users = new ArrayList<>();
        int bytes = 0;
        for (User user : log.read(state -> state.access().after(after, MAX_USERS))) {
            bytes += size(user);
            if (bytes > MAX_USERS_BYTES) {
                break;
            }
            users.add(Answers.user(user));
        }
        return new Response.Users(users);
    }

    private static int size(User user) {
        int size = FIXED_BYTES + user.name().getBytes(StandardCharsets.UTF_8).length;
        for (Right right : user.rights()) {
            size += FIXED_BYTES + right.prefix().getBytes(StandardCharsets.UTF_8).length;
        }
        return size;
    }
}
