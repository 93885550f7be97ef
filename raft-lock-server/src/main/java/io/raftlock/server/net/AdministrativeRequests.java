package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.QuotaUsage;
import io.raftlock.protocol.Request;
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
import java.util.Locale;
import java.util.Optional;

/** Serves administrators and those who may free a lock, and nobody else. For use by any thread. */
final class AdministrativeRequests {
    /** Users in one answer: they have to fit into a frame. */
    private static final int MAX_USERS = 500;

    private static final int MAX_USERS_BYTES = 60_000;
    private static final int FIXED_BYTES = 5;

    /** Quotas in one answer: with the longest names they fit into a frame. */
    private static final int MAX_QUOTAS = 50;

    private static final SessionId ANY_SESSION = new SessionId(0);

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

    void handle(ClientConnection from, long callId, Request.Administrative request) {
        if (isAllowed(from.caller(), request)) {
            serve(from, callId, request, from.caller().name());
            return;
        }
        Response.Refused objection = administration.objectionTo(request.secret());
        boolean isUser = request.secret().isEmpty() && from.caller().hasCredentials();
        if (objection == null) {
            serve(from, callId, request, Permissions.BY_SECRET.name());
        } else if ((isUser || !freedBy(request).isEmpty()) && !log.isLeading()) {
            // Only the leader knows for sure what users may do.
            from.send(callId, answers.notLeader());
        } else {
            String why = isUser ? whyNot(from.caller(), request) : objection.message();
            from.send(callId, permissions.denied(from.caller(), why));
        }
    }

    private boolean isAllowed(Caller caller, Request request) {
        List<LockName> freed = freedBy(request);
        return freed.isEmpty()
                ? permissions.allows(caller, Right.Action.ADMINISTER, "")
                : freed.stream().allMatch(name -> mayFree(caller, name));
    }

    private boolean mayFree(Caller caller, LockName name) {
        return permissions.allows(caller, Right.Action.FREE, name.value());
    }

    /** Returns the names that the request takes from others; none if it is of another kind. */
    private List<LockName> freedBy(Request request) {
        if (request instanceof Request.ForceReleaseOfSession ofSession) {
            return freedBy(ofSession.release());
        }
        if (request instanceof Request.ForceRelease force) {
            // A set is held as a whole or not at all.
            return log.read(state -> state.oldestHold(force.name()))
                    .map(hold -> hold.claim().lock().names())
                    .orElse(List.of(force.name()));
        }
        return request instanceof Request.ForceDelete delete ? delete.names() : List.of();
    }

    private String whyNot(Caller caller, Request request) {
        if (request instanceof Request.ForceReleaseOfSession ofSession) {
            return whyNot(caller, ofSession.release());
        }
        if (request instanceof Request.ForceDelete delete) {
            return RefusalText.mayNot(
                    caller.name(),
                    "delete",
                    delete.names().stream().filter(name -> !mayFree(caller, name)).toList());
        }
        if (!(request instanceof Request.ForceRelease force)) {
            return "\"%s\" may not administer the cluster".formatted(caller.name());
        }
        boolean isForOthers = mayFree(caller, force.name());
        return RefusalText.mayNot(
                caller.name(),
                isForOthers ? "free the locks that are held together with" : "free",
                List.of(force.name()));
    }

    /** A request that is allowed, and the name of who asks. */
    private record Call(ClientConnection from, long id, String by) {
        void answer(Response response) {
            from.send(id, response);
        }
    }

    private void serve(
            ClientConnection from, long callId, Request.Administrative request, String by) {
        Call call = new Call(from, callId, by);
        if (request instanceof Request.ChangeUser change) {
            propose(call, new Command.ChangeUser(change.change()), text(change.change()));
        } else if (request instanceof Request.SetQuota set) {
            propose(call, new Command.SetQuota(set.quota()), text(set.quota()));
        } else if (request instanceof Request.ForceRelease force) {
            forceRelease(call, force, ANY_SESSION);
        } else if (request instanceof Request.ForceReleaseOfSession force) {
            forceRelease(call, force.release(), force.session());
        } else if (request instanceof Request.ForceDelete delete) {
            forceDelete(call, delete);
        } else if (request instanceof Request.EndSession end) {
            endSession(call, end);
        } else if (request instanceof Request.ListUsers list) {
            call.answer(log.isLeading() ? users(list.after()) : answers.notLeader());
        } else if (request instanceof Request.ListQuotas list) {
            call.answer(
                    log.isLeading() ? quotas(list.skip(), from.version()) : answers.notLeader());
        } else {
            administration.handle(request, response -> answered(call, request, response));
        }
    }

    private void answered(Call call, Request request, Response response) {
        if (response instanceof Response.ChangeAccepted) {
            audit(call, ((Request.ChangeMembership) request).change().toString());
        } else if (response instanceof Response.BackupPart
                && ((Request.ReadBackup) request).backup() == 0) {
            audit(call, "read a backup");
        } else if (response instanceof Response.Done
                && request instanceof Request.TransferLeadership transfer) {
            audit(
                    call,
                    "transferred leadership to "
                            + (transfer.memberId().isEmpty()
                                    ? "another member"
                                    : transfer.memberId()));
        }
        call.answer(response);
    }

    private void forceRelease(Call call, Request.ForceRelease force, SessionId session) {
        propose(
                call,
                new Command.ForceRelease(
                        force.name(), force.token(), force.graceMillis(), force.reason(), session),
                text(force, session));
    }

    private void forceDelete(Call call, Request.ForceDelete delete) {
        List<LockName> names = delete.names();
        if (names.isEmpty() || names.size() > ProtocolLimits.MAX_NAMES_PER_DELETE) {
            call.answer(
                    new Response.Refused(
                            ErrorCode.MALFORMED,
                            "a request deletes from 1 to %d names"
                                    .formatted(ProtocolLimits.MAX_NAMES_PER_DELETE)));
        } else if (canPropose(call, new Command.ForceDelete(names.get(0)))) {
            ForcedDelete.propose(log, names, result -> deleted(call, result, delete.reason()));
        }
    }

    private void deleted(Call call, ForcedDelete.Result result, String reason) {
        if (!result.deleted().isEmpty()) {
            audit(call, "deleted " + RefusalText.quoted(result.deleted()) + because(reason));
        }
        if (!result.unknown().isEmpty()) {
            audit(
                    call,
                    "may have deleted " + RefusalText.quoted(result.unknown()) + because(reason));
        }
        Verdict failure = result.failure();
        if (failure == null) {
            call.answer(new Response.Deleted(result.deleted().size()));
        } else {
            answers.answer(call.from(), call.id(), 0, failure);
        }
    }

    private void endSession(Call call, Request.EndSession end) {
        Optional<Command> closing = log.read(state -> state.closing(end.session()));
        if (closing.isPresent()) {
            propose(
                    call,
                    closing.get(),
                    "ended the session " + end.session() + because(end.reason()));
        } else {
            // Another node may lead and have the session.
            log.confirmLeadership(
                    confirmed ->
                            call.answer(
                                    confirmed
                                            ? answers.sessionExpired(end.session())
                                            : answers.notLeader()));
        }
    }

    /** Whether the command can be proposed; if not, it says why. */
    private boolean canPropose(Call call, Command command) {
        Response objection = log.isLeading() ? format.objectionTo(command) : answers.notLeader();
        if (objection != null) {
            call.answer(objection);
        }
        return objection == null;
    }

    private void propose(Call call, Command command, String act) {
        if (!canPropose(call, command)) {
            return;
        }
        log.propose(
                command,
                verdict -> {
                    if (verdict instanceof Verdict.Unknown) {
                        audit(call, "may have " + act);
                    } else if (verdict instanceof Verdict.Done done
                            && !(done.outcome() instanceof Outcome.Refused)) {
                        audit(call, act);
                    }
                    answers.answer(call.from(), call.id(), 0, verdict);
                });
    }

    private void audit(Call call, String act) {
        permissions.audit().done(call.by(), call.from().caller(), act);
    }

    /** Leaves out the quotas that a client of that version cannot read. */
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

    private static String text(Request.ForceRelease force, SessionId session) {
        return "freed \"%s\" by force (%s%s, grace %d ms)%s"
                .formatted(
                        force.name(),
                        force.token() == 0 ? "all holds" : "token " + force.token(),
                        session.equals(ANY_SESSION) ? "" : " of session " + session,
                        force.graceMillis(),
                        because(force.reason()));
    }

    private static String because(String reason) {
        return reason.isEmpty() ? "" : ": " + reason;
    }

    private static String text(Quota quota) {
        String which =
                "the quota of %s of the %s"
                                .formatted(quota.resource(), quota.scope())
                                .toLowerCase(Locale.ROOT)
                        + " \""
                        + quota.name()
                        + "\"";
        return quota.most() == Quota.UNLIMITED
                ? "removed " + which
                : "set " + which + " to " + quota.most();
    }

    private static String text(UserChange change) {
        String user = " \"" + change.name() + "\"";
        if (change instanceof UserChange.Grant grant) {
            return "granted" + user + " " + text(grant.right());
        }
        if (change instanceof UserChange.Revoke revoke) {
            return "revoked from" + user + " " + text(revoke.right());
        }
        if (change instanceof UserChange.Add) {
            return "added the user" + user;
        }
        return (change instanceof UserChange.Renew ? "renewed the secret of" : "removed the user")
                + user;
    }

    private static String text(Right right) {
        return right.action().toString().toLowerCase(Locale.ROOT) + " \"" + right.prefix() + "\"";
    }

    /** Returns the next users that fit into an answer. */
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
