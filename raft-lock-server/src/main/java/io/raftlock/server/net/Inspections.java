package io.raftlock.server.net;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.session.NodeClock;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/** Answers questions about locks and sessions, on the leader. For use by any thread. */
final class Inspections {
    private static final int WAIT_TIMES_VERSION = 3;

    private final ReplicatedLog log;
    private final NodeClock clock;
    private final ConnectedSessions sessions;
    private final Permissions permissions;
    private final Administration administration;
    private final Answers answers;
    private final AcquireTimes times;
    private volatile LongConsumer listReadNanos = nanos -> {};

    Inspections(
            ReplicatedLog log,
            NodeClock clock,
            ConnectedSessions sessions,
            Permissions permissions,
            Administration administration,
            Answers answers,
            AcquireTimes times) {
        this.log = log;
        this.clock = clock;
        this.sessions = sessions;
        this.permissions = permissions;
        this.administration = administration;
        this.answers = answers;
        this.times = times;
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
        Response response = response(from, frame.request());
        from.send(answers.fromState(frame, state -> response));
    }

    private Response response(ClientConnection from, Request request) {
        Caller caller = from.caller();
        if (request instanceof Request.Inspection inspection && !inspection.secret().isEmpty()) {
            Response.Refused objection = administration.objectionTo(inspection.secret());
            return objection == null
                    ? response(from, Permissions.BY_SECRET, request)
                    : permissions.denied(caller, objection.message());
        }
        User user = permissions.user(caller);
        return user == null
                ? permissions.denied(caller, caller.objection())
                : response(from, user, request);
    }

    private Response response(ClientConnection from, User user, Request request) {
        Caller caller = from.caller();
        long clockMillis = clock.clusterMillis();
        // Older commands, and programs that use DescribeLock, would take it for the start of a
        // hold.
        boolean showsWaits =
                from.version() >= WAIT_TIMES_VERSION && request instanceof Request.Inspection;
        ToLongFunction<Claim> waitingSince =
                wait -> showsWaits ? times.waitingSinceMillis(wait, clockMillis) : 0;
        BiFunction<LockDescription, LockName, Response> details =
                (lock, name) -> lock.details(name, clockMillis, waitingSince);
        if (request instanceof Request.Describe describe) {
            return describe(caller, user, describe.name(), LockDescription::holder);
        }
        if (request instanceof Request.DescribeLock describe) {
            return describe(caller, user, describe.name(), details);
        }
        if (request instanceof Request.InspectLock inspect) {
            return describe(caller, user, inspect.name(), details);
        }
        Listing listing = new Listing(log, user, clockMillis, waitingSince, listReadNanos);
        if (request instanceof Request.ListLocks list) {
            return listing.locks(list);
        }
        if (request instanceof Request.ListSessions list) {
            return listing.sessions(list, sessions::silentMillis);
        }
        if (request instanceof Request.ListLocksOfSession list) {
            return listing.locksOfSession(list.session());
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
