package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.Right;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.session.ClusterClock;

import java.util.List;
import java.util.function.Function;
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
        Caller caller = from.caller();
        Request request = frame.request();
        long term = request instanceof Request.ListLocks ? log.leadership().term() : 0;
        ResponseFrame answer =
                answers.fromState(
                        frame,
                        state -> FirstVersion.adapt(from, response(state, caller, request, term)));
        if (answer.response() instanceof Response.Refused refused
                && refused.code() == ErrorCode.DENIED) {
            permissions.audit().denied(caller, refused.message());
        }
        from.send(answer);
    }

    private Response response(LockStateMachine state, Caller caller, Request request, long term) {
        User user = caller.in(state.access());
        if (request instanceof Request.Inspection inspection && !inspection.secret().isEmpty()) {
            Response objection = administration.objectionTo(inspection.secret());
            if (objection != null) {
                return objection;
            }
            user = Permissions.BY_SECRET;
        }
        if (user == null) {
            return new Response.Refused(ErrorCode.DENIED, caller.objection());
        }
        long startNanos = System.nanoTime();
        Response response =
                response(new Listing(state, user, term, clock.millis(startNanos)), request);
        if (request instanceof Request.Inspection) {
            listReadNanos.accept(System.nanoTime() - startNanos);
        }
        return response;
    }

    private Response response(Listing listing, Request request) {
        User user = listing.user();
        LockDescription description = new LockDescription(listing.state());
        Function<LockName, Response> details =
                name -> description.details(name, listing.clockMillis());
        if (request instanceof Request.Describe describe) {
            return ifAllowed(user, describe.name(), description::holder);
        }
        if (request instanceof Request.DescribeLock describe) {
            return ifAllowed(user, describe.name(), details);
        }
        if (request instanceof Request.InspectLock inspect) {
            return ifAllowed(user, inspect.name(), details);
        }
        if (request instanceof Request.ListLocks list) {
            return listing.locks(list);
        }
        if (request instanceof Request.ListSessions list) {
            return listing.sessions(list, sessions::silentMillis);
        }
        if (request instanceof Request.DescribeWaits waits) {
            return listing.waits(waits);
        }
        return new Response.Users(List.of(Answers.user(user)));
    }

    private static Response ifAllowed(
            User user, LockName lock, Function<LockName, Response> description) {
        return user.may(Right.Action.INSPECT, lock.value())
                ? description.apply(lock)
                : new Response.Refused(
                        ErrorCode.DENIED,
                        RefusalText.mayNot(user.name(), "inspect", List.of(lock)));
    }
}
