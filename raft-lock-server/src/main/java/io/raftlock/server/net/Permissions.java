package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Checks permissions, and explains and audits denials. The state machine checks lock commands
 * itself, so for those this class only reports the denial. For use by any thread.
 */
final class Permissions {
    /** The user that represents a caller who has presented the {@code admin-secret}. */
    static final User ADMIN_SECRET_USER =
            new User(-1, "admin-secret", "", List.of(Right.ADMINISTER_ALL));

    private final ReplicatedLog log;
    private final AuditLog audit = new AuditLog();

    Permissions(ReplicatedLog log) {
        this.log = log;
    }

    AuditLog audit() {
        return audit;
    }

    /** Returns the user that the caller authenticates as, or null if there is none. */
    @Nullable User user(Caller caller) {
        return log.read(state -> caller.authenticate(state.access()));
    }

    /**
     * Returns a refusal if a new connection's credentials are invalid, or null. Only the leader
     * refuses, because a follower may not know of a new user yet.
     */
    Response.@Nullable Refused refusalIfBadCredentials(Caller caller) {
        return caller.hasSecret() && log.isLeading() && user(caller) == null
                ? unauthenticated(caller)
                : null;
    }

    /** Audits a caller that is no user, and returns the refusal to send. */
    Response.Refused unauthenticated(Caller caller) {
        return denied(
                caller,
                log.read(state -> caller.isShutOut(state.access()))
                        ? FrontEnd.NO_USERS
                        : caller.authenticationFailure());
    }

    /**
     * Returns whether the caller may perform the action on the lock, or on the cluster if the name
     * is empty. Always false on a follower.
     */
    boolean allows(Caller caller, Right.Action action, String lock) {
        return log.isLeading() && log.read(state -> may(state, caller, action, lock));
    }

    /** Like {@link #allows}, by the rights that this node knows, which may be out of date. */
    boolean allowsLocally(Caller caller, Right.Action action, String lock) {
        return log.permits(state -> may(state, caller, action, lock));
    }

    private static boolean may(
            LockStateMachine state, Caller caller, Right.Action action, String lock) {
        User user = caller.authenticate(state.access());
        return user != null && user.may(action, lock);
    }

    /** Whether the caller is no user, by the users that this node knows. */
    boolean isUnknown(Caller caller) {
        return log.permits(state -> caller.authenticate(state.access()) == null);
    }

    /** Audits a command that the state machine has denied, and returns the refusal to send. */
    Response denied(Caller caller, Command.Numbered command) {
        String user = log.read(state -> state.userOf(command.request().session()));
        return denied(caller, RefusalText.mayNot(user, "acquire", command.used()));
    }

    /** Audits a denial, and returns the refusal to send. */
    Response.Refused denied(Caller caller, String reason) {
        audit.denied(caller, reason);
        return new Response.Refused(ErrorCode.DENIED, reason);
    }
}
