package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.session.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Serves queries about locks and sessions on the leader. For use by any thread. */
final class Inspections {

    private static final Response TOO_MANY = Answers.refused(ErrorCode.BUSY);

    private final ConfirmedReads reads;
    private final ReplicatedLog log;
    private final NodeClock clock;
    private final Permissions permissions;
    private final Administration administration;
    private final Answers answers;
    private final AcquireTimes acquireTimes;
    private final EarlyGrants earlyGrants;
    private volatile LongConsumer listReadObserver = nanos -> {};
    private volatile HistorySource history = HistorySource.NONE;

    Inspections(
            ReplicatedLog log,
            NodeClock clock,
            Permissions permissions,
            Administration administration,
            Answers answers,
            LockRequests locks) {
        this.log = log;
        this.clock = clock;
        this.permissions = permissions;
        this.administration = administration;
        this.answers = answers;
        acquireTimes = locks.times();
        earlyGrants = locks.earlyGrants();
        reads = new ConfirmedReads(log, answers);
    }

    /**
     * Sets the observer of the time, in nanoseconds, that a listing spends on each read of the
     * state.
     */
    void setListReadObserver(LongConsumer observer) {
        listReadObserver = observer;
    }

    /**
     * Serves a query after confirming leadership with a majority. Otherwise a deposed leader could
     * report a stale holder.
     */
    void handle(ClientConnection connection, RequestFrame frame, Function<View, Response> query) {
        whenConfirmed(
                connection,
                frame,
                () -> {
                    Response response =
                            queryAsCaller(connection, frame.request(), query, refusal -> refusal);
                    connection.send(answers.fromState(frame, state -> response));
                });
    }

    /** Queries share confirmations, so that a flood leaves the engine room for keep-alives. */
    private void whenConfirmed(ClientConnection connection, RequestFrame frame, Runnable answer) {
        Supplier<@Nullable Response> read =
                () -> {
                    if (connection.isBacklogged()) {
                        return TOO_MANY;
                    }
                    answer.run();
                    return null;
                };
        Runnable submit =
                () -> {
                    if (!reads.submit(new ConfirmedReads.Read(connection, frame.callId(), read))) {
                        connection.send(frame.callId(), TOO_MANY);
                    }
                };
        switch (frame.request()) {
            case Request.DescribeCaller _ -> submit.run();
            case Request.Describe query ->
                    earlyGrants.afterReleases(connection, query.name(), submit);
            case Request.DescribeLock query ->
                    earlyGrants.afterReleases(connection, query.name(), submit);
            case Request.InspectLock query ->
                    earlyGrants.afterReleases(connection, query.name(), submit);
            case Request _ -> earlyGrants.afterReleases(connection, null, submit);
        }
    }

    void setHistorySource(HistorySource source) {
        history = source;
    }

    /**
     * Serves a query about past holds. A follower serves such queries only to fill gaps in the
     * leader's history. The follower must be in contact with the leader, so that its copy of the
     * users' rights is recent.
     */
    void history(ClientConnection connection, RequestFrame frame) {
        Request request = frame.request();
        Runnable serve =
                () ->
                        queryAsCaller(
                                        connection,
                                        request,
                                        view -> view.history(request),
                                        CompletableFuture::completedFuture)
                                .thenAccept(result -> connection.send(frame.callId(), result));
        if (log.isLeading()) {
            whenConfirmed(connection, frame, serve);
        } else if (request instanceof Request.ReadHistory read
                && read.mayFollowerAnswer()
                && !answers.leaderAddress().isEmpty()) {
            serve.run();
        } else {
            connection.send(frame.callId(), answers.notLeader());
        }
    }

    /** Authenticates the caller, and runs the query on the state that the caller may inspect. */
    private <T> T queryAsCaller(
            ClientConnection connection,
            Request request,
            Function<View, T> query,
            Function<Response, T> wrapRefusal) {
        Caller caller = connection.caller();
        if (request instanceof Request.Inspection inspection && !inspection.secret().isEmpty()) {
            Response.Refused refusal = administration.objectionTo(inspection.secret());
            return refusal == null
                    ? query.apply(new View(connection, Permissions.ADMIN_SECRET_USER, request))
                    : wrapRefusal.apply(permissions.denied(caller, refusal.message()));
        }
        User user = permissions.user(caller);
        return user == null
                ? wrapRefusal.apply(permissions.unauthenticated(caller))
                : query.apply(new View(connection, user, request));
    }

    /** The current state as visible to one user. */
    final class View {
        private final Caller caller;
        private final User user;
        private final long clockMillis = clock.clusterMillis();
        private final boolean showsWaitTimes;

        private View(ClientConnection connection, User user, Request request) {
            caller = connection.caller();
            this.user = user;
            // Clients, which use DescribeLock, would mistake the start of a wait for that of a
            // hold.
            showsWaitTimes = request instanceof Request.Inspection;
        }

        Response user() {
            return new Response.Users(List.of(Answers.user(user)));
        }

        Response holder(LockName lock) {
            return describe(lock, description -> description.holder(lock));
        }

        Response details(LockName lock) {
            return describe(
                    lock,
                    description -> description.details(lock, clockMillis, this::waitingSince));
        }

        Listing listing() {
            return new Listing(log, user, clockMillis, this::waitingSince, listReadObserver);
        }

        private CompletableFuture<Response> history(Request request) {
            Response refusal =
                    request instanceof Request.ReadHistory read && !read.query().isPrefix()
                            ? refusalIfInvalidOrDenied(read.query().name())
                            : null;
            return refusal == null
                    ? history.ask(request, name -> user.may(Right.Action.INSPECT, name))
                    : CompletableFuture.completedFuture(refusal);
        }

        private @Nullable Response refusalIfInvalidOrDenied(String name) {
            try {
                return refusalIfDenied(new LockName(name));
            } catch (IllegalArgumentException invalid) {
                return new Response.Refused(
                        ErrorCode.INVALID_NAME, String.valueOf(invalid.getMessage()));
            }
        }

        private @Nullable Response refusalIfDenied(LockName lock) {
            return user.may(Right.Action.INSPECT, lock.value())
                    ? null
                    : permissions.denied(
                            caller, RefusalText.mayNot(user.name(), "inspect", List.of(lock)));
        }

        private long waitingSince(Claim wait) {
            return showsWaitTimes ? acquireTimes.waitingSinceMillis(wait, clockMillis) : 0;
        }

        private Response describe(LockName lock, Function<LockDescription, Response> description) {
            Response refusal = refusalIfDenied(lock);
            return refusal == null
                    ? log.read(
                            state ->
                                    description.apply(
                                            new LockDescription(
                                                    state, earlyGrants.isInDoubt(state, lock))))
                    : refusal;
        }
    }
}
