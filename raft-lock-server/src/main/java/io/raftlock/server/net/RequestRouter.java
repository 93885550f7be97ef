package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.session.KeepAliveReply;
import io.raftlock.server.session.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Handles each request. Requests come on the event loops, verdicts on the apply thread, answers to
 * keep-alives on the tick thread.
 */
public final class RequestRouter {
    private final NodeFacts facts;
    private final Administration administration;
    private final ReplicatedLog log;
    private final NodeClock clock;
    private final ConnectedSessions sessions;
    private final KeepAlives keepAlives;
    private final Answers answers;
    private final CommonFormat format;
    private final Permissions permissions;
    private final AdministrativeRequests administrative;
    private final ClientQuotas quotas = new ClientQuotas();
    private final MemoryGuard memory;
    private final LockRequests locks;
    private final Inspections inspections;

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
        this.memory = memory;
        this.facts = facts;
        this.administration = administration;
        this.log = log;
        this.clock = clock;
        this.sessions = sessions;
        this.keepAlives = keepAlives;
        this.answers = answers;
        format = new CommonFormat(log, clock);
        permissions = new Permissions(log);
        administrative =
                new AdministrativeRequests(
                        administration, permissions, log, format, quotas, answers);
        locks = new LockRequests(log, format, permissions, quotas, memory, sessions, answers);
        inspections =
                new Inspections(
                        log, clock, sessions, permissions, administration, answers, locks.times());
    }

    Inspections inspections() {
        return inspections;
    }

    LockRequests locks() {
        return locks;
    }

    void opened(ClientConnection connection) {
        connections.add(connection);
        quotas.opened(connection);
    }

    void closed(ClientConnection connection) {
        connections.remove(connection);
        quotas.closed(connection);
    }

    /** All requests that a connection has received have been routed. */
    void allRead() {
        log.appendOffered();
    }

    /** Whether the session still lives on this node. */
    boolean isOpen(SessionId session, SessionLine line) {
        return sessions.isOpen(session, line);
    }

    Response welcome(int version) {
        return facts.welcome(version);
    }

    /** In a cluster without users, everybody is one. */
    boolean isUser(Caller caller) {
        return permissions.user(caller) != null;
    }

    /** Returns why the caller's credentials are wrong, or null. */
    Response.@Nullable Refused objectionTo(Caller caller) {
        return permissions.objectionTo(caller);
    }

    /** Tells all clients who leads: another member, or this node. */
    void leaderHeard() {
        boolean isLeading = log.isLeading();
        if (isLeading) {
            format.leaderStarted();
            locks.stateChanged();
        }
        String leader = isLeading ? facts.ownAddress() : answers.leaderAddress();
        if (!leader.isEmpty()) {
            tellAll(leader);
        }
    }

    private void tellAll(String leader) {
        Response response = new Response.NotLeader(leader);
        List.copyOf(connections)
                .forEach(connection -> connection.send(ResponseFrame.PUSH, response));
    }

    /** Tells all clients that this node no longer leads. */
    void leaderLost() {
        String leader = answers.leaderAddress();
        List.copyOf(connections).forEach(connection -> connection.leaderLost(leader));
    }

    void route(ClientConnection from, RequestFrame frame) {
        long callId = frame.callId();
        Request request = frame.request();
        switch (request.kind()) {
            case HELLO ->
                    from.send(
                            callId,
                            new Response.Refused(ErrorCode.MALFORMED, "Hello was sent twice"));
            case STATUS -> facts.status(status -> from.send(callId, status));
            case MEMBERS -> facts.members(members -> from.send(callId, members));
            case DESCRIBE_MEMBERSHIP, DESCRIBE_CLUSTER ->
                    administration.handle(request, response -> from.send(callId, response));
            case DESCRIBE_EXPOSURE -> from.send(callId, new Response.Exposure(facts.exposure()));
            case CHANGE_MEMBERSHIP,
                    READ_BACKUP,
                    CHANGE_USER,
                    LIST_USERS,
                    FORCE_RELEASE,
                    FORCE_RELEASE_OF_SESSION,
                    FORCE_DELETE,
                    END_SESSION,
                    TRANSFER_LEADERSHIP,
                    SET_QUOTA,
                    LIST_QUOTAS ->
                    administrative.handle(from, callId, (Request.Administrative) request);
            case OPEN_SESSION, ATTACH, CLOSE_SESSION, KEEP_ALIVE, IN_USE -> {
                if (leads(from, callId)) {
                    routeToSession(from, frame);
                }
            }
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
                    RENEW_TOKENS -> {
                Request.Numbered numbered = (Request.Numbered) request;
                if (leads(from, callId) && isAllowed(from, callId, numbered.session())) {
                    locks.handle(from, callId, numbered);
                }
            }
            case DESCRIBE,
                    DESCRIBE_LOCK,
                    INSPECT_LOCK,
                    LIST_LOCKS,
                    LIST_SESSIONS,
                    LIST_STORED,
                    LIST_LOCKS_OF_SESSION,
                    DESCRIBE_WAITS,
                    DESCRIBE_CALLER -> {
                if (leads(from, callId)) {
                    inspections.handle(from, frame);
                }
            }
        }
    }

    /** Whether this node leads; if not, it says so. */
    private boolean leads(ClientConnection from, long callId) {
        boolean isLeading = log.isLeading();
        if (!isLeading) {
            from.send(callId, answers.notLeader());
        }
        return isLeading;
    }

    // -- sessions

    private void routeToSession(ClientConnection from, RequestFrame frame) {
        long callId = frame.callId();
        Request request = frame.request();
        if (request instanceof Request.KeepAlive keepAlive) {
            keepAlive(from, frame, keepAlive);
        } else if (request instanceof Request.OpenSession open) {
            openSession(from, callId, open);
        } else if (request instanceof Request.Attach attach) {
            attach(from, callId, attach);
        } else if (request instanceof Request.CloseSession close) {
            closeSession(from, callId, close);
        } else {
            inUse(from, callId, (Request.InUse) request);
        }
    }

    private void inUse(ClientConnection from, long callId, Request.InUse request) {
        if (isAllowed(from, callId, request.session())) {
            locks.inUse(request);
            from.send(callId, new Response.Done());
        }
    }

    private void openSession(ClientConnection from, long callId, Request.OpenSession request) {
        Optional<String> objection = facts.objectionToTtl(request.ttlMillis());
        if (objection.isPresent()) {
            from.send(callId, new Response.Refused(ErrorCode.INVALID_TTL, objection.get()));
            return;
        }
        long graceMillis = log.read(LockStateMachine::graceEndMillis) - clock.clusterMillis();
        if (graceMillis > 0) {
            // The state machine would refuse too, but every client asks again and again.
            from.send(
                    callId,
                    new Response.Refused(ErrorCode.BUSY, RefusalText.inGracePeriod(graceMillis)));
            return;
        }
        User user = permissions.user(from.caller());
        if (user == null) {
            deny(from, callId);
            return;
        }
        String client = log.read(state -> state.access().clientName(user.id(), request.metadata()));
        String overQuota = quotas.admit(from, client);
        if (overQuota != null) {
            from.send(callId, OlderVersions.noSession(from, overQuota));
            return;
        }
        Command open =
                new Command.OpenSession(
                        request.secret(), request.ttlMillis(), request.metadata(), user.id());
        memory.offer(open, verdict -> answerOpened(from, callId, verdict));
        log.appendOffered();
    }

    private void answerOpened(ClientConnection from, long callId, Verdict verdict) {
        Outcome outcome = verdict instanceof Verdict.Done done ? done.outcome() : null;
        if (outcome instanceof Outcome.SessionOpened opened) {
            attach(from, opened.session());
        }
        if (outcome instanceof Outcome.Refused refused && refused.code() == ErrorCode.DENIED) {
            deny(from, callId);
        } else if (outcome instanceof Outcome.Refused refused
                && refused.code() == ErrorCode.LIMIT_REACHED) {
            from.send(callId, OlderVersions.noSession(from, refused.detail()));
        } else {
            answers.answer(from, callId, 0, verdict);
        }
    }

    private void deny(ClientConnection from, long callId) {
        from.send(callId, permissions.denied(from.caller(), from.caller().objection()));
    }

    private void attach(ClientConnection from, long callId, Request.Attach request) {
        if (log.read(state -> state.isSecretWrong(request.session(), request.secret()))) {
            from.send(callId, permissions.denied(from.caller(), RefusalText.of(ErrorCode.DENIED)));
        } else if (log.read(state -> state.lastCommand(request.session()).isPresent())) {
            confirmAttach(from, callId, request.session());
        } else {
            // Another node may lead and have the session: only a majority can tell.
            keepAlives.ask(
                    request.session(),
                    reply(from, callId, request.session(), () -> attach(from, callId, request)));
        }
    }

    private void confirmAttach(ClientConnection from, long callId, SessionId session) {
        log.read(state -> state.clientName(session))
                .ifPresent(client -> quotas.readmit(from, client, sessions.connectionOf(session)));
        from.send(
                callId,
                attach(from, session) ? new Response.Attached(session) : answers.notLeader());
    }

    /**
     * Attaches the connection to the session. Returns false if this node has stopped leading
     * meanwhile: it has forgotten its sessions, and nobody would count what this connection sends.
     */
    private boolean attach(ClientConnection from, SessionId session) {
        SessionLine line = sessions.attach(session, from);
        from.attached(session, line);
        if (sessions.isOpen(session, line)) {
            return true;
        }
        from.detached();
        return false;
    }

    private void closeSession(ClientConnection from, long callId, Request.CloseSession request) {
        log.propose(
                new Command.CloseSession(request.session(), request.secret()),
                verdict -> answers.answer(from, callId, 0, verdict));
    }

    private void keepAlive(ClientConnection from, RequestFrame frame, Request.KeepAlive request) {
        long callId = frame.callId();
        if (request.pending().size() > ProtocolLimits.MAX_PENDING_PER_KEEP_ALIVE) {
            // The answer can be three times as long as the request, and must fit into a frame.
            from.send(
                    callId,
                    new Response.Refused(
                            ErrorCode.MALFORMED,
                            "a keep-alive can ask about at most %d requests"
                                    .formatted(ProtocolLimits.MAX_PENDING_PER_KEEP_ALIVE)));
        } else if (isAllowed(from, callId, request.session())) {
            keepAlives.ask(
                    request.session(),
                    reply(
                            from,
                            callId,
                            request.session(),
                            () -> answers.keptAlive(from, frame, request)));
        }
    }

    private KeepAliveReply reply(
            ClientConnection from, long callId, SessionId session, Runnable alive) {
        return new KeepAliveReply() {
            @Override
            public void alive() {
                alive.run();
            }

            @Override
            public void expired() {
                from.send(callId, answers.sessionExpired(session));
            }

            @Override
            public void unconfirmed() {
                from.send(callId, answers.notLeader());
            }
        };
    }

    private boolean isAllowed(ClientConnection from, long callId, SessionId session) {
        if (from.speaksFor(session)) {
            return true;
        }
        from.send(
                callId,
                new Response.Refused(
                        ErrorCode.DENIED, "this connection is not attached to the session"));
        return false;
    }
}
