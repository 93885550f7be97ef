package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Says what callers may not do, and why. What goes through the log is checked there; this explains
 * it, and checks the rest. For use by any thread.
 */
final class Permissions {
    /** Whoever has shown the {@code admin-secret}. */
    static final User BY_SECRET = new User(-1, "admin-secret", "", List.of(Right.ADMINISTER_ALL));

    private final ReplicatedLog log;
    private final AuditLog audit = new AuditLog();

    Permissions(ReplicatedLog log) {
        this.log = log;
    }

    AuditLog audit() {
        return audit;
    }

    /** Returns the user as whom the caller asks, or null if it is none. */
    @Nullable User user(Caller caller) {
        return log.read(state -> caller.in(state.access()));
    }

    /**
     * Returns why the credentials of a new connection are wrong, or null. Only the leader can tell:
     * others may not know a new user yet.
     */
    Response.@Nullable Refused objectionTo(Caller caller) {
        return caller.hasSecret() && log.isLeading() && user(caller) == null
                ? denied(caller, caller.objection())
                : null;
    }

    /**
     * Whether the caller is a user who may do that with a lock, or with the cluster if its name is
     * empty.
     */
    boolean allows(Caller caller, Right.Action action, String lock) {
        return log.isLeading()
                && log.read(
                        state -> {
                            User user = caller.in(state.access());
                            return user != null && user.may(action, lock);
                        });
    }

    /** Explains why a command was denied. */
    Response denied(Caller caller, Command.Numbered command) {
        String user = log.read(state -> state.userOf(command.request().session()));
        return denied(caller, RefusalText.mayNot(user, "acquire", command.used()));
    }

    Response.Refused denied(Caller caller, String why) {
        audit.denied(caller, why);
        return new Response.Refused(ErrorCode.DENIED, why);
    }
}
