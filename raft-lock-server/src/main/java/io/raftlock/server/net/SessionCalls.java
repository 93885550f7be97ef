package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.session.KeepAliveReply;
import io.raftlock.server.session.NodeClock;

import java.util.Optional;

/**
 * Opens, attaches, keeps alive and closes sessions, on the leader. Requests arrive on the event
 * loops; the results of proposals ({@link Verdict}s) are delivered on the apply thread, and
 * keep-alive results on the tick thread. In each method, {@code connection} is the connection on
 * which the request arrived.
 */
final class SessionCalls {
    private final NodeFacts facts;
    private final ReplicatedLog log;
    private final NodeClock clock;
    private final ConnectedSessions sessions;
    private final KeepAlives keepAlives;
    private final Answers answers;
    private final Permissions permissions;
    private final ClientQuotas quotas;
    private final MemoryGuard memory;

    SessionCalls(
            NodeFacts facts,
            ReplicatedLog log,
            NodeClock clock,
            ConnectedSessions sessions,
            KeepAlives keepAlives,
            Answers answers,
            Permissions permissions,
            ClientQuotas quotas,
            MemoryGuard memory) {
        this.facts = facts;
        this.log = log;
        this.clock = clock;
        this.sessions = sessions;
        this.keepAlives = keepAlives;
        this.answers = answers;
        this.permissions = permissions;
        this.quotas = quotas;
        this.memory = memory;
    }

    void openSession(ClientConnection connection, long callId, Request.OpenSession request) {
        Optional<String> ttlError = facts.objectionToTtl(request.ttlMillis());
        if (ttlError.isPresent()) {
            connection.send(callId, new Response.Refused(ErrorCode.INVALID_TTL, ttlError.get()));
            return;
        }
        long restoreGraceMillis =
                log.read(LockStateMachine::graceEndMillis) - clock.clusterMillis();
        if (restoreGraceMillis > 0) {
            // The state machine would also refuse, but refusing here keeps the clients' constant
            // retries out of the log.
            connection.send(
                    callId,
                    new Response.Refused(
                            ErrorCode.BUSY, RefusalText.inRestoreGracePeriod(restoreGraceMillis)));
            return;
        }
        User user = permissions.user(connection.caller());
        if (user == null) {
            refuseUnauthenticated(connection, callId);
            return;
        }
        String client = log.read(state -> state.access().clientName(user.id(), request.metadata()));
        String quotaError = quotas.admit(connection, client);
        if (quotaError != null) {
            connection.send(callId, new Response.Refused(ErrorCode.LIMIT_REACHED, quotaError));
            return;
        }
        Command command =
                new Command.OpenSession(
                        request.secret(), request.ttlMillis(), request.metadata(), user.id());
        long number = connection.nextAttachRequest();
        memory.offer(command, verdict -> answerOpenSession(connection, callId, number, verdict));
        log.appendOffered();
    }

    private void answerOpenSession(
            ClientConnection connection, long callId, long number, Verdict verdict) {
        Outcome outcome = verdict instanceof Verdict.Done done ? done.outcome() : null;
        if (outcome instanceof Outcome.SessionOpened opened) {
            connection.attachInOrder(
                    number,
                    callId,
                    () -> {
                        attach(connection, opened.session());
                        answers.answer(connection, callId, /* number= */ 0, verdict);
                    });
        } else if (outcome instanceof Outcome.Refused refused
                && refused.code() == ErrorCode.DENIED) {
            refuseUnauthenticated(connection, callId);
        } else {
            answers.answer(connection, callId, /* number= */ 0, verdict);
        }
    }

    private void refuseUnauthenticated(ClientConnection connection, long callId) {
        connection.send(callId, permissions.unauthenticated(connection.caller()));
    }

    void attach(ClientConnection connection, long callId, Request.Attach request) {
        attach(connection, callId, connection.nextAttachRequest(), request);
    }

    private void attach(
            ClientConnection connection, long callId, long number, Request.Attach request) {
        if (log.read(state -> state.isSecretWrong(request.session(), request.secret()))) {
            connection.send(
                    callId,
                    permissions.denied(connection.caller(), RefusalText.of(ErrorCode.DENIED)));
        } else if (log.read(state -> state.lastCommand(request.session()).isPresent())) {
            // The session is open, because the state keeps a last command only for open sessions.
            connection.attachInOrder(
                    number, callId, () -> confirmAttach(connection, callId, request.session()));
        } else {
            // A newer leader may know the session. Use a keep-alive to confirm leadership before
            // reporting the session as expired.
            keepAlives.ask(
                    request.session(),
                    reply(
                            connection,
                            callId,
                            request.session(),
                            () -> attach(connection, callId, number, request)));
        }
    }

    private void confirmAttach(ClientConnection connection, long callId, SessionId session) {
        if (sessions.hasLeft(session, connection)) {
            // This request was delayed, and nobody awaits its answer.
            connection.send(callId, answers.notLeader());
            closeIfRelayed(connection);
            return;
        }
        log.read(state -> state.clientName(session))
                .ifPresent(
                        client ->
                                quotas.readmit(connection, client, sessions.connectionOf(session)));
        if (attach(connection, session)) {
            connection.send(callId, new Response.Attached(session));
            answers.repeatRecalls(connection, session);
        } else {
            connection.send(callId, answers.notLeader());
        }
    }

    /**
     * Attaches the connection to the session. Returns false if this node has stepped down in the
     * meantime. Stepping down clears the connected sessions, so traffic on this connection would
     * not renew the session. Also returns false if the client has left the connection.
     */
    private boolean attach(ClientConnection connection, SessionId session) {
        ClientConnection previous = sessions.connectionOf(session);
        SessionPresence presence = sessions.attach(session, connection);
        if (presence.hasLeft(connection)) {
            closeIfRelayed(connection);
            return false;
        }
        if (previous != null && presence.hasLeft(previous)) {
            closeIfRelayed(previous);
        }
        connection.attachTo(session, presence);
        if (sessions.isOpen(session, presence)) {
            return true;
        }
        connection.detach();
        return false;
    }

    /** Closes a stream that its client has left. A direct connection may become its spare. */
    private static void closeIfRelayed(ClientConnection left) {
        if (left.isRelayed()) {
            left.close();
        }
    }

    void closeSession(ClientConnection connection, long callId, Request.CloseSession request) {
        if (connection.isAttachedTo(request.session())) {
            // The client's successor may arrive before a relay reports the end of this connection.
            quotas.release(connection);
        }
        log.propose(
                new Command.CloseSession(request.session(), request.secret()),
                verdict -> answers.answer(connection, callId, /* number= */ 0, verdict));
    }

    /**
     * Closes a session whose client has reported its locks as lost. The history records the loss.
     */
    void giveUpSession(ClientConnection connection, long callId, Request.CloseSession request) {
        Command.CloseSession close = new Command.CloseSession(request.session(), request.secret());
        log.propose(
                Command.Attributed.givenUp(close),
                verdict -> answers.answer(connection, callId, /* number= */ 0, verdict));
    }

    void keepAlive(ClientConnection connection, RequestFrame frame, Request.KeepAlive request) {
        long callId = frame.callId();
        if (request.pending().size() > ProtocolLimits.MAX_PENDING_PER_KEEP_ALIVE) {
            // The answer can be three times as long as the request, and must fit into a frame.
            connection.send(
                    callId,
                    new Response.Refused(
                            ErrorCode.MALFORMED,
                            "a keep-alive can ask about at most %s requests"
                                    .formatted(ProtocolLimits.MAX_PENDING_PER_KEEP_ALIVE)));
        } else if (checkAttached(connection, callId, request.session())) {
            if (request.isCaughtUp()) {
                sessions.caughtUp(request.session());
            }
            keepAlives.ask(
                    request.session(),
                    reply(
                            connection,
                            callId,
                            request.session(),
                            () -> answers.keptAlive(connection, frame, request)));
        }
    }

    /** Returns a callback that runs {@code onAlive} on success, and otherwise sends the error. */
    private KeepAliveReply reply(
            ClientConnection connection, long callId, SessionId session, Runnable onAlive) {
        return new KeepAliveReply() {
            @Override
            public void alive() {
                onAlive.run();
            }

            @Override
            public void expired() {
                connection.send(callId, answers.sessionExpired(session));
            }

            @Override
            public void unconfirmed() {
                connection.send(callId, answers.notLeader());
            }
        };
    }

    /** Returns whether the connection is attached to the session, and sends a refusal if not. */
    boolean checkAttached(ClientConnection connection, long callId, SessionId session) {
        if (connection.isAttachedTo(session)) {
            return true;
        }
        connection.send(
                callId,
                new Response.Refused(
                        ErrorCode.DENIED, "this connection is not attached to the session"));
        return false;
    }
}
