package io.raftlock.server.net;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.session.ClusterClock;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;

/** Answers questions about locks and sessions, on the leader. For use by any thread. */
final class Inspections {
    private final ReplicatedLog log;
    private final ClusterClock clock;
    private final ConnectedSessions sessions;
    private final Permissions permissions;
    private final Administration administration;
    private final Answers answers;
    private volatile LongConsumer listReadNanos = nanos -> {};

    Inspections(
            ReplicatedLog log,
            ClusterClock clock,
            ConnectedSessions sessions,
            Permissions permissions,
            Administration administration,
            Answers answers) {
        this.log = log;
        this.clock = clock;
        this.sessions = sessions;
        this.permissions = permissions;
        this.administration = administration;
        this.answers = answers;
    }

    void reportTo(LongConsumer observer) {
        listReadNanos = observer;
    }

    /** Asks a majority first: a deposed leader that does not know it would name a past holder. */
    void handle(ClientConnection from, RequestFrame frame) {
        log.confirmLeadership(
                confirmed -> {
                    if (confirmed) {
                        answer(from, frame);
                    } else {
                        from.send(frame.callId(), answers.notLeader());
                    }
                });
    }

    private void answer(ClientConnection from, RequestFrame frame) {
        Response response = response(from.caller(), frame.request());
        from.send(answers.fromState(frame, state -> response));
    }

    private Response response(Caller caller, Request request) {
        if (request instanceof Request.Inspection inspection && !inspection.secret().isEmpty()) {
            Response.Refused objection = administration.objectionTo(inspection.secret());
            return objection == null
                    ? response(caller, Permissions.BY_SECRET, request)
                    : permissions.denied(caller, objection.message());
        }
        User user = permissions.user(caller);
        return user == null
                ? permissions.denied(caller, caller.objection())
                : response(caller, user, request);
    }

    private Response response(Caller caller, User user, Request request) {
        long clockMillis = clock.millis(System.nanoTime());
        BiFunction<LockDescription, LockName, Response> details =
                (lock, name) -> lock.details(name, clockMillis);
        if (request instanceof Request.Describe describe) {
            return describe(caller, user, describe.name(), LockDescription::holder);
        }
        if (request instanceof Request.DescribeLock describe) {
            return describe(caller, user, describe.name(), details);
        }
        if (request instanceof Request.InspectLock inspect) {
            return describe(caller, user, inspect.name(), details);
        }
        Listing listing = new Listing(log, user, clockMillis, listReadNanos);
        if (request instanceof Request.ListLocks list) {
            return listing.locks(list);
        }
        if (request instanceof Request.ListSessions list) {
            return listing.sessions(list, sessions::silentMillis);
        }
        if (request instanceof Request.ListStored list) {
            return listing.stored(list);
        }
        if (request instanceof Request.DescribeWaits waits) {
            return listing.waits(waits);
        }
        return new Response.Users(List.of(Answers.user(user)));
    }

    private Response describe(
            Caller caller,
            User user,
            LockName lock,
            BiFunction<LockDescription, LockName, Response> description) {
        return user.may(Right.Action.INSPECT, lock.value())
                ? log.read(state -> description.apply(new LockDescription(state), lock))
                : permissions.denied(
                        caller, RefusalText.mayNot(user.name(), "inspect", List.of(lock)));
    }
}
