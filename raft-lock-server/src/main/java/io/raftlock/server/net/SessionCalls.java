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
 * loops; verdicts are delivered on the apply thread, and keep-alive results on the tick thread. In
 * each method, {@code from} is the connection on which the request arrived.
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

    void openSession(ClientConnection from, long callId, Request.OpenSession request) {
        Optional<String> ttlError = facts.objectionToTtl(request.ttlMillis());
        if (ttlError.isPresent()) {
            from.send(callId, new Response.Refused(ErrorCode.INVALID_TTL, ttlError.get()));
            return;
        }
        long restoreGraceMillis =
                log.read(LockStateMachine::graceEndMillis) - clock.clusterMillis();
        if (restoreGraceMillis > 0) {
            // The state machine would also refuse, but refusing here keeps the clients' constant
            // retries out of the log.
            from.send(
                    callId,
                    new Response.Refused(
                            ErrorCode.BUSY, RefusalText.inRestoreGracePeriod(restoreGraceMillis)));
            return;
        }
        User user = permissions.user(from.caller());
        if (user == null) {
            refuseUnauthenticated(from, callId);
            return;
        }
        String client = log.read(state -> state.access().clientName(user.id(), request.metadata()));
        String quotaError = quotas.admit(from, client);
        if (quotaError != null) {
            from.send(callId, OlderVersions.sessionLimitRefusal(from, quotaError));
            return;
        }
        Command command =
                new Command.OpenSession(
                        request.secret(), request.ttlMillis(), request.metadata(), user.id());
        memory.offer(command, verdict -> answerOpenSession(from, callId, verdict));
        log.appendOffered();
    }

    private void answerOpenSession(ClientConnection from, long callId, Verdict verdict) {
        Outcome outcome = verdict instanceof Verdict.Done done ? done.outcome() : null;
        if (outcome instanceof Outcome.SessionOpened opened) {
            attach(from, opened.session());
        }
        if (outcome instanceof Outcome.Refused refused && refused.code() == ErrorCode.DENIED) {
            refuseUnauthenticated(from, callId);
        } else if (outcome instanceof Outcome.Refused refused
                && refused.code() == ErrorCode.LIMIT_REACHED) {
            from.send(callId, OlderVersions.sessionLimitRefusal(from, refused.detail()));
        } else {
            answers.answer(from, callId, /* number= */ 0, verdict);
        }
    }

    private void refuseUnauthenticated(ClientConnection from, long callId) {
        from.send(callId, permissions.denied(from.caller(), from.caller().authenticationFailure()));
    }

    void attach(ClientConnection from, long callId, Request.Attach request) {
        if (log.read(state -> state.isSecretWrong(request.session(), request.secret()))) {
            from.send(callId, permissions.denied(from.caller(), RefusalText.of(ErrorCode.DENIED)));
        } else if (log.read(state -> state.lastCommand(request.session()).isPresent())) {
            // The session is open, because the state keeps a last command only for open sessions.
            confirmAttach(from, callId, request.session());
        } else {
            // A newer leader may know the session. Use a keep-alive to confirm leadership before
            // reporting the session as expired.
            keepAlives.ask(
                    request.session(),
                    reply(from, callId, request.session(), () -> attach(from, callId, request)));
        }
    }

    private void confirmAttach(ClientConnection from, long callId, SessionId session) {
        log.read(state -> state.clientName(session))
                .ifPresent(client -> quotas.readmit(from, client, sessions.connectionOf(session)));
        if (attach(from, session)) {
            from.send(callId, new Response.Attached(session));
            answers.repeatRecalls(from, session);
        } else {
            from.send(callId, answers.notLeader());
        }
    }

    /**
     * Attaches the connection to the session. Returns false if this node has stepped down in the
     * meantime. Stepping down clears the connected sessions, so traffic on this connection would
     * not renew the session.
     */
    private boolean attach(ClientConnection from, SessionId session) {
        SessionPresence presence = sessions.attach(session, from);
        from.attachTo(session, presence);
        if (sessions.isOpen(session, presence)) {
            return true;
        }
        from.detach();
        return false;
    }

    void closeSession(ClientConnection from, long callId, Request.CloseSession request) {
        log.propose(
                new Command.CloseSession(request.session(), request.secret()),
                verdict -> answers.answer(from, callId, /* number= */ 0, verdict));
    }

    /**
     * Closes a session whose client has reported its locks as lost. The history records the loss if
     * the log format supports that.
     */
    void giveUpSession(ClientConnection from, long callId, Request.CloseSession request) {
        Command.CloseSession close = new Command.CloseSession(request.session(), request.secret());
        Command attributedClose = Command.Attributed.givenUp(close);
        log.propose(
                log.read(LockStateMachine::format) >= attributedClose.requiredFormat()
                        ? attributedClose
                        : close,
                verdict -> answers.answer(from, callId, /* number= */ 0, verdict));
    }

    void keepAlive(ClientConnection from, RequestFrame frame, Request.KeepAlive request) {
        long callId = frame.callId();
        if (request.pending().size() > ProtocolLimits.MAX_PENDING_PER_KEEP_ALIVE) {
            // The answer can be three times as long as the request, and must fit into a frame.
            from.send(
                    callId,
                    new Response.Refused(
                            ErrorCode.MALFORMED,
                            "a keep-alive can ask about at most %d requests"
                                    .formatted(ProtocolLimits.MAX_PENDING_PER_KEEP_ALIVE)));
        } else if (checkAttached(from, callId, request.session())) {
            keepAlives.ask(
                    request.session(),
                    reply(
                            from,
                            callId,
                            request.session(),
                            () -> answers.keptAlive(from, frame, request)));
        }
    }

    /** Returns a callback that runs {@code onAlive} on success, and otherwise sends the error. */
    private KeepAliveReply reply(
            ClientConnection from, long callId, SessionId session, Runnable onAlive) {
        return new KeepAliveReply() {
            @Override
            public void alive() {
                onAlive.run();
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

    /** Returns whether the connection is attached to the session, and sends a refusal if not. */
    boolean checkAttached(ClientConnection from, long callId, SessionId session) {
        if (from.isAttachedTo(session)) {
            return true;
        }
        from.send(
                callId,
                new Response.Refused(
                        ErrorCode.DENIED, "this connection is not attached to the session"));
        return false;
    }
}
