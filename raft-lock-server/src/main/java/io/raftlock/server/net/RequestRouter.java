package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.UserChange;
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
        adminRequests =
                new AdministrativeRequests(
                        administration, permissions, log, format, quotas, answers);
        locks =
                new LockRequests(
                        log, format, permissions, quotas, memory, sessions, answers, facts);
        keys = new KeyRequests(log, permissions, locks, answers);
        inspections =
                new Inspections(log, clock, permissions, administration, answers, locks.times());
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
        switch (request.kind()) {
            // Served by any node, to any caller.
            case HELLO ->
                    connection.send(
                            callId,
                            new Response.Refused(ErrorCode.MALFORMED, "Hello was sent twice"));
            case AUTHENTICATE ->
                    connection.authenticate(frame, ((Request.Authenticate) request).login());
            case RELAY -> {
                connection.use((Request.Relay) request);
                routes.relay(connection, callId, (Request.Relay) request);
            }
            case STAND_BY -> {
                connection.standBy();
                quotas.release(connection);
                routes.describe(connection, callId);
            }
            case STATUS -> facts.status(status -> connection.send(callId, status));
            case MEMBERS -> facts.members(members -> connection.send(callId, members));
            case DESCRIBE_MEMBERSHIP, DESCRIBE_CLUSTER, DESCRIBE_PROGRESS ->
                    administration.handle(request, response -> connection.send(callId, response));
            case DESCRIBE_NODE -> connection.send(callId, facts.info());
            case DESCRIBE_REDIS_PORT ->
                    connection.send(callId, new Response.RedisPort(facts.redisAddress()));
            case DESCRIBE_CERTIFICATES ->
                    connection.send(callId, new Response.Certificates(facts.certificateWarnings()));
            case DESCRIBE_EXPOSURE ->
                    connection.send(callId, new Response.Exposure(facts.exposure()));

            // Session and lock requests, served only by the leader.
            case OPEN_SESSION ->
                    toPropose(
                            connection,
                            callId,
                            () ->
                                    sessionCalls.openSession(
                                            connection, callId, (Request.OpenSession) request));
            case ATTACH ->
                    onLeader(
                            connection,
                            callId,
                            () ->
                                    sessionCalls.attach(
                                            connection, callId, (Request.Attach) request));
            case CLOSE_SESSION ->
                    toPropose(
                            connection,
                            callId,
                            () ->
                                    sessionCalls.closeSession(
                                            connection, callId, (Request.CloseSession) request));
            case GIVE_UP_SESSION -> {
                Request.CloseSession close = ((Request.GiveUpSession) request).close();
                toPropose(
                        connection,
                        callId,
                        () -> sessionCalls.giveUpSession(connection, callId, close));
            }
            case KEEP_ALIVE ->
                    onLeader(
                            connection,
                            callId,
                            () ->
                                    sessionCalls.keepAlive(
                                            connection, frame, (Request.KeepAlive) request));
            case FIRST_ATTEMPT -> {
                Request.Transact transact = ((Request.FirstAttempt) request).request();
                if (checkLeader(connection, callId)
                        && sessionCalls.checkAttached(connection, callId, transact.session())) {
                    keys.firstAttempt(connection, callId, transact);
                }
            }
            case READ_VERSIONS -> {
                Request.ReadVersions read = (Request.ReadVersions) request;
                if (checkLeader(connection, callId)
                        && sessionCalls.checkAttached(connection, callId, read.session())) {
                    keys.readVersions(connection, callId, read);
                }
            }
            case IN_USE -> routeInUse(connection, callId, (Request.InUse) request);
            case CALLER_LEFT -> routeCallerLeft(connection, callId, (Request.CallerLeft) request);
            case ACQUIRE,
                    ACQUIRE_WITH_OPTIONS,
                    CANCEL_ACQUIRE,
                    RELEASE,
                    EXTEND_HOLD,
                    DETACH_HOLD,
                    TAKE_UP,
                    RESIZE_SEMAPHORE,
                    RESIZE_WITH_LIFETIME,
                    COUNT_DOWN,
                    COUNT_DOWN_WITH_LIFETIME,
                    DELETE,
                    TRANSACT,
                    RENEW_TOKENS ->
                    routeNumbered(connection, callId, (Request.Numbered) request);

            // Queries, whose results are limited to what the caller may inspect.
            case DESCRIBE ->
                    inspect(
                            connection,
                            frame,
                            view -> view.holder(((Request.Describe) request).name()));
            case DESCRIBE_LOCK ->
                    inspect(
                            connection,
                            frame,
                            view -> view.details(((Request.DescribeLock) request).name()));
            case INSPECT_LOCK ->
                    inspect(
                            connection,
                            frame,
                            view -> view.details(((Request.InspectLock) request).name()));
            case DESCRIBE_CALLER -> inspect(connection, frame, Inspections.View::user);
            case LIST_LOCKS ->
                    list(connection, frame, listing -> listing.locks((Request.ListLocks) request));
            case LIST_STORED ->
                    list(
                            connection,
                            frame,
                            listing -> listing.stored((Request.ListStored) request));
            case DESCRIBE_WAITS ->
                    list(
                            connection,
                            frame,
                            listing -> listing.waits((Request.DescribeWaits) request));
            case LIST_SESSIONS ->
                    list(
                            connection,
                            frame,
                            listing ->
                                    listing.sessions(
                                            (Request.ListSessions) request,
                                            sessions::silentMillis));
            case LIST_LOCKS_OF_SESSION ->
                    list(
                            connection,
                            frame,
                            listing ->
                                    listing.locksOfSession(
                                            ((Request.ListLocksOfSession) request).session()));
            case READ_HISTORY, LIST_BUSIEST, LIST_BUSIEST_FAMILIES ->
                    inspections.history(connection, frame);

            // For administrators.
            case CHANGE_USER -> {
                UserChange change = ((Request.ChangeUser) request).change();
                adminRequests.administer(connection, frame, call -> call.changeUser(change));
            }
            case SET_QUOTA -> {
                Quota quota = ((Request.SetQuota) request).quota();
                adminRequests.administer(
                        connection,
                        frame,
                        call -> call.propose(new Command.SetQuota(quota), AuditText.of(quota)));
            }
            case FINALIZE_UPGRADE ->
                    adminRequests.administer(
                            connection, frame, call -> call.finalizeUpgrade(facts.newestFormat()));
            case LIST_USERS ->
                    adminRequests.administer(
                            connection, frame, call -> call.listUsers((Request.ListUsers) request));
            case LIST_QUOTAS ->
                    adminRequests.administer(
                            connection,
                            frame,
                            call -> call.listQuotas((Request.ListQuotas) request));
            case END_SESSION ->
                    adminRequests.administer(
                            connection,
                            frame,
                            call -> call.endSession((Request.EndSession) request));
            case CHANGE_MEMBERSHIP, READ_BACKUP, TRANSFER_LEADERSHIP ->
                    adminRequests.administer(connection, frame, call -> call.delegate(request));

            // These need only the right to force the release of the named locks.
            case FORCE_RELEASE, FORCE_RELEASE_OF_SESSION ->
                    adminRequests.forceRelease(connection, frame, (Request.ForceRelease) request);
            case FORCE_DELETE ->
                    adminRequests.forceDelete(connection, frame, (Request.ForceDelete) request);
        }
    }

    private void routeNumbered(ClientConnection connection, long callId, Request.Numbered request) {
        if (checkLeader(connection, callId)
                && sessionCalls.checkAttached(connection, callId, request.session())) {
            locks.handle(connection, callId, request);
        }
    }

    private void routeInUse(ClientConnection connection, long callId, Request.InUse request) {
        if (checkLeader(connection, callId)
                && sessionCalls.checkAttached(connection, callId, request.session())) {
            locks.inUse(request);
            connection.send(callId, new Response.Done());
        }
    }

    private void routeCallerLeft(
            ClientConnection connection, long callId, Request.CallerLeft request) {
        if (checkLeader(connection, callId)
                && sessionCalls.checkAttached(connection, callId, request.session())) {
            answers.uncollectedAcquires().callerLeft(connection, request);
            connection.send(callId, new Response.Done());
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
}
