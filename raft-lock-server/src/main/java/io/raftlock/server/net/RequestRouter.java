package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.session.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Hands each request to its handler. For use by any thread. */
public final class RequestRouter {
    private final NodeFacts facts;
    private final Administration administration;
    private final ReplicatedLog log;
    private final ConnectedSessions sessions;
    private final Answers answers;
    private final CommonFormat format;
    private final Permissions permissions;
    private final SessionCalls sessionCalls;
    private final AdministrativeRequests adminRequests;
    private final ClientQuotas quotas = new ClientQuotas();
    private final LockRequests locks;
    private final KeyRequests keys;
    private final Inspections inspections;
    private final Routes routes;

    private final Set<ClientConnection> connections =
            Collections.synchronizedSet(new LinkedHashSet<>());

    RequestRouter(
            NodeFacts facts,
            Administration administration,
            ReplicatedLog log,
            NodeClock clock,
            ConnectedSessions sessions,
            KeepAlives keepAlives,
            Answers answers,
            MemoryGuard memory) {
        this.facts = facts;
        this.administration = administration;
        this.log = log;
        this.sessions = sessions;
        this.answers = answers;
        format = new CommonFormat(log, clock);
        permissions = new Permissions(log);
        routes = new Routes(facts, log);
        sessionCalls =
                new SessionCalls(
                        facts,
                        log,
                        clock,
                        sessions,
                        keepAlives,
                        answers,
                        permissions,
                        quotas,
                        memory);
        locks =
                new LockRequests(
                        log, format, permissions, quotas, memory, sessions, answers, facts);
        adminRequests =
                new AdministrativeRequests(
                        administration,
                        permissions,
                        log,
                        clock,
                        format,
                        quotas,
                        answers,
                        locks.earlyGrants());
        keys = new KeyRequests(log, permissions, locks, answers);
        inspections = new Inspections(log, clock, permissions, administration, answers, locks);
    }

    Inspections inspections() {
        return inspections;
    }

    LockRequests locks() {
        return locks;
    }

    KeyRequests keys() {
        return keys;
    }

    Routes routes() {
        return routes;
    }

    /** Queues what precedes the response to Hello: the node's cluster and its route. */
    void introduceTo(ClientConnection connection) {
        connection.add(new ResponseFrame(ResponseFrame.PUSH, facts.identity()));
        routes.subscribe(connection);
    }

    void opened(ClientConnection connection) {
        connections.add(connection);
        quotas.opened(connection);
    }

    void closed(ClientConnection connection) {
        connections.remove(connection);
        quotas.closed(connection);
        routes.unsubscribe(connection);
    }

    /**
     * Appends the buffered commands to the log. Called when a connection has routed all the
     * requests that it has received so far.
     */
    void onReadComplete() {
        log.appendOffered();
    }

    /**
     * Returns whether the given {@link SessionPresence} is still current: the session has not
     * ended, and this node has not stepped down since the session attached.
     */
    boolean isOpen(SessionId session, SessionPresence presence) {
        return sessions.isOpen(session, presence);
    }

    Response welcome() {
        return new Response.Welcome(ProtocolLimits.NEWEST_VERSION, facts.nodeId());
    }

    boolean isClosed() {
        return facts.isClosed();
    }

    boolean isAuthenticated(Caller caller) {
        return log.permits(state -> caller.authenticate(state.access()) != null);
    }

    /** Returns a refusal if the caller's credentials are known to be invalid, or null otherwise. */
    Response.@Nullable Refused refusalIfBadCredentials(Caller caller) {
        return permissions.refusalIfBadCredentials(caller);
    }

    /** Announces the leader, which may be this node, to all clients. */
    void leaderHeard() {
        boolean isLeading = log.isLeading();
        if (isLeading) {
            format.leaderStarted();
            locks.stateChanged();
        }
        String leader = isLeading ? facts.ownAddress() : answers.leaderAddress();
        if (!leader.isEmpty()) {
            announceLeader(leader);
        }
        routes.refresh(/* repeats= */ true);
    }

    private void announceLeader(String leader) {
        // A pushed NotLeader carries the leader's address, even if the leader is this node.
        Response response = new Response.NotLeader(leader);
        List.copyOf(connections).stream()
                .filter(connection -> !connection.followsRoutes() && !connection.isRelayed())
                .forEach(connection -> connection.send(ResponseFrame.PUSH, response));
    }

    /** Tells all clients that this node is no longer the leader. */
    void leaderLost() {
        String leader = answers.leaderAddress();
        List.copyOf(connections).forEach(connection -> connection.leaderLost(leader));
        routes.refresh(/* repeats= */ true);
    }

    /**
     * Dispatches a request. The cases are grouped by who may send the request and which nodes serve
     * it.
     */
    void route(ClientConnection connection, RequestFrame frame) {
        long callId = frame.callId();
        Request request = frame.request();
        switch (request) {
            // Served by any node, to any caller.
            case Request.Hello _ ->
                    connection.send(
                            callId,
                            new Response.Refused(ErrorCode.MALFORMED, "Hello was sent twice"));
            case Request.Authenticate authenticate ->
                    connection.authenticate(frame, authenticate.login());
            case Request.Relay relay -> {
                connection.use(relay);
                routes.relay(connection, callId, relay);
            }
            case Request.StandBy _ -> {
                connection.standBy();
                quotas.release(connection);
                routes.describe(connection, callId);
            }
            case Request.Status _ -> facts.status(status -> connection.send(callId, status));
            case Request.Members _ -> facts.members(members -> connection.send(callId, members));
            case Request.DescribeMembership _,
                    Request.DescribeCluster _,
                    Request.DescribeProgress _ ->
                    administration.handle(request, response -> connection.send(callId, response));
            case Request.DescribeNode _ -> connection.send(callId, facts.info());
            case Request.DescribeRedisPort _ ->
                    connection.send(callId, new Response.RedisPort(facts.redisAddress()));
            case Request.DescribeCertificates _ ->
                    connection.send(callId, new Response.Certificates(facts.certificateWarnings()));
            case Request.DescribeExposure _ ->
                    connection.send(callId, new Response.Exposure(facts.exposure()));

            // Session and lock requests, served only by the leader.
            case Request.OpenSession open ->
                    toPropose(
                            connection,
                            callId,
                            () -> sessionCalls.openSession(connection, callId, open));
            case Request.Attach attach ->
                    onLeader(
                            connection,
                            callId,
                            () -> sessionCalls.attach(connection, callId, attach));
            case Request.CloseSession close ->
                    toPropose(
                            connection,
                            callId,
                            () -> sessionCalls.closeSession(connection, callId, close));
            case Request.GiveUpSession(Request.CloseSession close) ->
                    toPropose(
                            connection,
                            callId,
                            () -> sessionCalls.giveUpSession(connection, callId, close));
            case Request.KeepAlive keepAlive ->
                    onLeader(
                            connection,
                            callId,
                            () -> sessionCalls.keepAlive(connection, frame, keepAlive));
            case Request.FirstAttempt(Request.Transact transact) -> {
                if (checkAttachedToLeader(connection, callId, transact.session())) {
                    keys.firstAttempt(connection, callId, transact);
                }
            }
            case Request.ReadVersions read -> {
                if (checkAttachedToLeader(connection, callId, read.session())) {
                    keys.readVersions(connection, callId, read);
                }
            }
            case Request.InUse inUse -> {
                if (checkAttachedToLeader(connection, callId, inUse.session())) {
                    locks.inUse(inUse);
                    connection.send(callId, new Response.Done());
                }
            }
            case Request.CallerLeft left -> {
                if (checkAttachedToLeader(connection, callId, left.session())) {
                    answers.uncollectedAcquires().callerLeft(connection, left);
                    connection.send(callId, new Response.Done());
                }
            }
            case Request.Numbered numbered -> {
                if (checkAttachedToLeader(connection, callId, numbered.session())) {
                    locks.handle(connection, callId, numbered);
                }
            }

            // Queries, whose results are limited to what the caller may inspect.
            case Request.Describe query ->
                    inspect(connection, frame, view -> view.holder(query.name()));
            case Request.DescribeLock query ->
                    inspect(connection, frame, view -> view.details(query.name()));
            case Request.InspectLock query ->
                    inspect(connection, frame, view -> view.details(query.name()));
            case Request.DescribeCaller _ -> inspect(connection, frame, Inspections.View::user);
            case Request.ListLocks query ->
                    list(connection, frame, listing -> listing.locks(query));
            case Request.ListStored query ->
                    list(connection, frame, listing -> listing.stored(query));
            case Request.DescribeWaits query ->
                    list(connection, frame, listing -> listing.waits(query));
            case Request.ListSessions query ->
                    list(
                            connection,
                            frame,
                            listing -> listing.sessions(query, sessions::silentMillis));
            case Request.ListLocksOfSession query ->
                    list(connection, frame, listing -> listing.locksOfSession(query.session()));
            case Request.ReadHistory _, Request.ListBusiest _, Request.ListBusiestFamilies _ ->
                    inspections.history(connection, frame);

            // For administrators.
            case Request.ChangeUser change ->
                    adminRequests.administer(connection, frame, call -> call.changeUser(change));
            case Request.SetQuota(_, Quota quota) ->
                    adminRequests.administer(
                            connection,
                            frame,
                            call -> call.propose(new Command.SetQuota(quota), AuditText.of(quota)));
            case Request.FinalizeUpgrade _ ->
                    adminRequests.administer(
                            connection, frame, call -> call.finalizeUpgrade(facts.newestFormat()));
            case Request.ListUsers query ->
                    adminRequests.administer(connection, frame, call -> call.listUsers(query));
            case Request.ListQuotas query ->
                    adminRequests.administer(connection, frame, call -> call.listQuotas(query));
            case Request.EndSession end ->
                    adminRequests.administer(connection, frame, call -> call.endSession(end));
            case Request.ChangeMembership _, Request.ReadBackup _, Request.TransferLeadership _ ->
                    adminRequests.administer(connection, frame, call -> call.delegate(request));

            // These need only the right to force the release of the named locks.
            case Request.ForceRelease release ->
                    adminRequests.forceRelease(connection, frame, release);
            case Request.ForceDelete delete -> adminRequests.forceDelete(connection, frame, delete);
        }
    }

    private void inspect(
            ClientConnection connection,
            RequestFrame frame,
            Function<Inspections.View, Response> query) {
        onLeader(connection, frame.callId(), () -> inspections.handle(connection, frame, query));
    }

    private void list(
            ClientConnection connection, RequestFrame frame, Function<Listing, Response> query) {
        inspect(connection, frame, view -> query.apply(view.listing()));
    }

    private void onLeader(ClientConnection connection, long callId, Runnable handler) {
        if (checkLeader(connection, callId)) {
            handler.run();
        }
    }

    /** Like {@link #onLeader}, for a request whose command is the same in all writable formats. */
    private void toPropose(ClientConnection connection, long callId, Runnable handler) {
        onLeader(
                connection,
                callId,
                format.supports(Snapshot.OLDEST_WRITTEN_FORMAT)
                        ? handler
                        : () -> connection.send(callId, CommonFormat.NOT_YET));
    }

    /** Returns whether this node is the leader, and redirects the client if not. */
    private boolean checkLeader(ClientConnection connection, long callId) {
        boolean isLeading = log.isLeading();
        if (!isLeading) {
            connection.send(callId, answers.notLeader());
        }
        return isLeading;
    }

    /** Returns whether this node leads and the session is attached, and answers the call if not. */
    private boolean checkAttachedToLeader(
            ClientConnection connection, long callId, SessionId session) {
        return checkLeader(connection, callId)
                && sessionCalls.checkAttached(connection, callId, session);
    }
}
