package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.session.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/** Serves Redis requests without a log entry where possible. For use by any thread. */
final class KeyRequests {
    private final ReplicatedLog log;
    private final NodeClock clock;
    private final Permissions permissions;
    private final LockRequests locks;
    private final ConfirmedReads reads;
    private final RedlockWatch redlock;
    private volatile Consumer<LockName> failedTryObserver = name -> {};

    KeyRequests(ReplicatedLog log, Permissions permissions, LockRequests locks, Answers answers) {
        this.log = log;
        this.permissions = permissions;
        this.locks = locks;
        clock = answers.clock();
        reads = new ConfirmedReads(log, answers);
        redlock = new RedlockWatch(log);
    }

    /** Sets the observer of failed non-blocking acquires that leave no log entry. */
    void setFailedTryObserver(Consumer<LockName> observer) {
        failedTryObserver = observer;
    }

    /**
     * Serves a transaction whose sender guarantees that no earlier attempt has taken effect. If the
     * transaction would change nothing, as when it tries to acquire a held key, it is answered from
     * a linearizable read. Otherwise it goes through the log.
     */
    void firstAttempt(ClientConnection connection, long callId, Request.Transact request) {
        // Warn if a Redlock client is treating the nodes as independent servers.
        redlock.observe(request, clock.nanos());
        // Check the state before the leadership confirmation as well as after it, so that
        // acquiring a free key does not wait for the confirmation.
        if (log.read(state -> resultIfReadOnly(state, request) == null)
                || locks.earlyGrants().awaitsHolder(request.transaction().keys())
                || !reads.submit(
                        new ConfirmedReads.Read(
                                connection,
                                callId,
                                () ->
                                        log.read(
                                                state ->
                                                        answerOrPropose(
                                                                connection,
                                                                callId,
                                                                request,
                                                                state))))) {
            locks.handle(connection, callId, request);
        }
    }

    /**
     * Returns the response if the transaction is still read-only; otherwise schedules its proposal
     * and returns null.
     */
    private @Nullable Response answerOrPropose(
            ClientConnection connection,
            long callId,
            Request.Transact request,
            LockStateMachine state) {
        KeyResult result = resultIfReadOnly(state, request);
        if (result != null) {
            // Nothing changed, so none of these keys was granted.
            List<LockName> keysToAcquire = request.transaction().taken();
            keysToAcquire.forEach(failedTryObserver);
            return new Response.Transacted(result);
        }
        connection.schedule(
                () -> {
                    locks.handle(connection, callId, request);
                    log.appendOffered();
                },
                0);
        return null;
    }

    /** Returns the result of a transaction that changes nothing, or null if it needs the log. */
    private @Nullable KeyResult resultIfReadOnly(LockStateMachine state, Request.Transact request) {
        return state.keyReads().resultIfIdle(request, clock.clusterMillis());
    }

    void readVersions(ClientConnection connection, long callId, Request.ReadVersions request) {
        if (locks.earlyGrants().awaitsHolder(request.names())
                || !reads.submit(
                        new ConfirmedReads.Read(
                                connection,
                                callId,
                                () -> log.read(state -> versions(connection, request, state))))) {
            connection.send(callId, Answers.refused(ErrorCode.BUSY));
        }
    }

    private Response versions(
            ClientConnection connection, Request.ReadVersions request, LockStateMachine state) {
        List<LockName> names = request.names();
        boolean isSessionOpen = state.lastCommand(request.session()).isPresent();
        if (!isSessionOpen || state.isEnding(request.session())) {
            return Answers.refused(ErrorCode.SESSION_EXPIRED);
        }
        if (!state.keyReads().mayUse(request.session(), names)) {
            String user = state.userOf(request.session());
            return permissions.denied(
                    connection.caller(), RefusalText.mayNot(user, "acquire", names));
        }
        long nowMillis = clock.clusterMillis();
        return new Response.Versions(
                names.stream().map(name -> state.keyReads().version(name, nowMillis)).toList());
    }
}
