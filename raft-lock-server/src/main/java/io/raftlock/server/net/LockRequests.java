package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.ClaimState;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.SpareTokens;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.session.NodeClock;
import io.raftlock.server.wire.HttpNumbers;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Proposes the requests that change locks. Requests arrive on the event loops; verdicts are
 * delivered on the apply thread.
 */
final class LockRequests {

    private final ReplicatedLog log;
    private final CommonFormat format;
    private final Permissions permissions;
    private final ClientQuotas quotas;

    /** Offers commands to the log if the state has room for what they add. */
    private final MemoryGuard memory;

    private final DeferredTries deferredTries;
    private final EarlyGrants earlyGrants;
    private final Answers answers;
    private final UncollectedAcquires uncollectedAcquires;
    private final NodeClock clock;
    private final AcquireTimes times;

    private final KeyLimits keyLimits;

    /** Whether the replicated limits on Redis keys match this node's configuration. */
    private volatile boolean areKeyLimitsSet;

    /**
     * Whether any lock may be cached, that is, kept by a client between uses. If not, non-blocking
     * acquires ("tries") bypass {@link DeferredTries}, which saves a read of the state.
     */
    private volatile boolean mayHaveCachedLocks = true;

    /**
     * Whether an operator may be ending a session. If not, a response needs no read of the state.
     */
    private volatile boolean mayHaveEndingSessions = true;

    LockRequests(
            ReplicatedLog log,
            CommonFormat format,
            Permissions permissions,
            ClientQuotas quotas,
            MemoryGuard memory,
            ConnectedSessions sessions,
            Answers answers,
            NodeFacts facts) {
        this.keyLimits = facts.keyLimits();
        this.log = log;
        this.format = format;
        this.permissions = permissions;
        this.quotas = quotas;
        this.memory = memory;
        this.answers = answers;
        clock = answers.clock();
        times = new AcquireTimes(clock);
        uncollectedAcquires = answers.uncollectedAcquires();
        earlyGrants = new EarlyGrants(log, sessions, clock);
        deferredTries = new DeferredTries(log, sessions, facts.limits().deferredTries());
    }

    EarlyGrants earlyGrants() {
        return earlyGrants;
    }

    AcquireTimes times() {
        return times;
    }

    /** Called after entries have been applied, and when this node becomes the leader. */
    void stateChanged() {
        log.read(
                        state -> {
                            quotas.setTable(state.quotas().table());
                            memory.observe(state);
                            deferredTries.resumeReleased(state);
                            // The replicated limits also record the longest TTL seen so far.
                            // That value is not a setting, so leave it out of the comparison.
                            areKeyLimitsSet = state.keyLimits().withLongest(0).equals(keyLimits);
                            mayHaveCachedLocks = state.cachedCount() > 0;
                            mayHaveEndingSessions = state.hasEndingSessions();
                            return earlyGrants.stateChanged(state);
                        })
                .forEach(ClientConnection::flushNow);
    }

    /**
     * Handles a client's report that it cannot give up a cached lock yet because the lock is in
     * use.
     */
    void inUse(Request.InUse request) {
        deferredTries.inUse(request.session(), request.name());
    }

    /** Handles a request from a connection that is attached to the request's session. */
    void handle(ClientConnection connection, long callId, Request.Numbered request) {
        Command.Numbered command = Command.of(withoutUnusableMark(request));
        Response.Refused refusal = format.refusalIfUnsupported(command);
        if (refusal != null && refusal.code() == ErrorCode.BUSY) {
            // The format is about to rise, so this refusal is not final.
            connection.send(callId, refusal);
        } else if (refusal != null) {
            refuse(connection, callId, command, refusal);
        } else if (isTryInDoubt(request)) {
            connection.send(callId, Answers.refused(ErrorCode.BUSY));
        } else if (request instanceof Request.Release release) {
            release(connection, callId, command, release);
        } else if (command.request() instanceof Request.Acquire acquire) {
            acquire(connection, callId, command, acquire);
        } else if (command.request() instanceof Request.Transact transact) {
            transact(connection, callId, command, transact.transaction().taken());
        } else {
            memory.offer(command, verdict -> answer(connection, callId, command, verdict));
        }
    }

    /** An older format has no tickets, and the leader cancels HTTP acquires on its own. */
    private Request.Numbered withoutUnusableMark(Request.Numbered request) {
        return request instanceof Request.Acquire acquire
                        && acquire.extras().earlyHandOver() != 0
                        && (!format.supports(ExtraTerm.EARLY_HAND_OVER.format())
                                || HttpNumbers.isAcquire(acquire.number(), acquire.lock()))
                ? acquire.extras().with(ExtraTerm.EARLY_HAND_OVER, 0).addTo(acquire)
                : request;
    }

    /** Whether the request could find a lock taken that all its users have released. */
    private boolean isTryInDoubt(Request.Numbered request) {
        return request instanceof Request.Transact transact
                ? earlyGrants.awaitsHolder(transact.transaction().keys())
                : request instanceof Request.Acquire acquire
                        && !acquire.queue()
                        && earlyGrants.awaitsHolder(acquire.lock().names());
    }

    private void release(
            ClientConnection connection,
            long callId,
            Command.Numbered command,
            Request.Release release) {
        // Offered first, so that whatever the next holder does follows it in the log.
        memory.offer(
                command,
                verdict -> {
                    if (!(verdict instanceof Verdict.Done)) {
                        earlyGrants.dropped(release);
                    }
                    answer(connection, callId, command, verdict);
                });
        earlyGrants.released(release);
    }

    /**
     * Records the refusal in the log to make it final. Otherwise a delayed attempt of the same
     * request could take effect after all members have been upgraded.
     */
    private void refuse(
            ClientConnection connection, long callId, Command.Numbered command, Response refusal) {
        log.offer(
                Refusals.inPlaceOf(command.request()),
                verdict -> {
                    if (Refusals.isRefusal(command, verdict)) {
                        answers.add(connection, callId, refusal);
                    } else {
                        answer(connection, callId, command, verdict);
                    }
                });
    }

    private void acquire(
            ClientConnection connection,
            long callId,
            Command.Numbered command,
            Request.Acquire acquire) {
        boolean isOverHttp = HttpNumbers.isAcquire(acquire.number(), acquire.lock());
        if (isOverHttp) {
            Optional<Response> retryResponse =
                    log.read(
                            state ->
                                    uncollectedAcquires.answerRetry(
                                            connection, state, acquire, answers));
            if (retryResponse.isPresent()) {
                connection.send(callId, retryResponse.get());
                return;
            }
        }
        long arrivalNanos = clock.nanos();
        // Only a mutex acquire can queue behind a cached mutex. An acquire in any other mode is
        // therefore deferred like a non-blocking one, even if it is willing to queue.
        boolean isTry = !(acquire.queue() && acquire.lock().mode().equals(LockMode.MUTEX));
        proposeWithinQuota(
                connection,
                callId,
                command,
                isTry ? acquire.lock().names() : List.of(),
                outcome -> {
                    times.recordOutcome(acquire, outcome, arrivalNanos);
                    if (isOverHttp) {
                        uncollectedAcquires.applied(connection, acquire);
                    }
                });
    }

    /** Proposes a transaction, treating it as a non-blocking acquire if it may acquire a lock. */
    private void transact(
            ClientConnection connection,
            long callId,
            Command.Numbered command,
            List<LockName> keysToAcquire) {
        if (!areKeyLimitsSet) {
            // The key limits lengthen the restore grace period, so they are set only on first use:
            // a cluster that never serves a Redis key keeps the short period. Propose them now, and
            // respond with BUSY so that the client retries.
            log.offer(new Command.SetKeyLimits(keyLimits), verdict -> {});
            connection.send(callId, Answers.refused(ErrorCode.BUSY));
        } else if (keysToAcquire.isEmpty()) {
            memory.offer(command, verdict -> answer(connection, callId, command, verdict));
        } else {
            proposeWithinQuota(connection, callId, command, keysToAcquire, outcome -> {});
        }
    }

    /**
     * Proposes a command that acquires locks, subject to the client's request quota.
     *
     * @param triedLocks the locks that the command does not queue for; if they are cached, the
     *     command is deferred while they are recalled
     * @param onApplied called before the response is sent
     */
    private void proposeWithinQuota(
            ClientConnection connection,
            long callId,
            Command.Numbered command,
            List<LockName> triedLocks,
            Consumer<Outcome> onApplied) {
        ClientQuotas.Client client = quotas.clientOf(connection);
        String quotaError = quotas.beginRequest(client);
        if (quotaError != null) {
            connection.send(callId, new Response.Refused(ErrorCode.BUSY, quotaError));
            return;
        }
        Consumer<Verdict> answer =
                verdict -> {
                    client.requestEnded();
                    if (verdict instanceof Verdict.Done done) {
                        onApplied.accept(done.outcome());
                    }
                    answer(connection, callId, command, verdict);
                };
        if (!mayHaveCachedLocks || triedLocks.isEmpty()) {
            memory.offer(command, answer);
        } else if (!deferredTries.submit(
                connection, command.request(), triedLocks, () -> memory.offer(command, answer))) {
            answer.accept(new Verdict.Busy());
        }
    }

    private void answer(
            ClientConnection connection, long callId, Command.Numbered command, Verdict verdict) {
        if (mayHaveEndingSessions) {
            log.read(state -> Answers.tellIfEnding(connection, state, command.request().session()));
        }

        Outcome outcome = verdict instanceof Verdict.Done done ? done.outcome() : null;
        if (outcome instanceof Outcome.Cancelled
                && command.request() instanceof Request.CancelAcquire cancel) {
            cancelled(cancel);
        }
        if (Refusals.isRefusal(command, verdict)) {
            answers.add(connection, callId, Refusals.reasonFor(command));
        } else if (outcome instanceof Outcome.Refused refused
                && refused.code() == ErrorCode.DENIED) {
            connection.send(callId, permissions.denied(connection.caller(), command));
        } else if (outcome instanceof Outcome.Granted granted && needsSpareTokens(command)) {
            SpareTokens spareTokens =
                    spareTokens(
                            state ->
                                    state.oldestHold(command.used().get(0))
                                            .filter(hold -> hold.token() == granted.token())
                                            .map(state::spareTokens));
            answers.add(
                    connection,
                    callId,
                    answers.granted(
                            command.request().number(),
                            granted.token(),
                            granted.deadlineMillis(),
                            spareTokens));
        } else {
            answers.answer(connection, callId, command.request().number(), verdict);
        }
    }

    /** Called when a cancel has been applied. */
    void cancelled(Request.CancelAcquire cancel) {
        times.waitEnded(cancel.session(), cancel.acquireNumber(), false);
        uncollectedAcquires.cancelled(cancel);
    }

    private static boolean needsSpareTokens(Command command) {
        return command.request() instanceof Request.RenewTokens
                || (command.request() instanceof Request.Acquire acquire
                        && acquire.lock().terms().isCached());
    }

    /** Returns the push that notifies a waiter of its grant. */
    Response granted(Notice.WaiterGranted granted) {
        times.waitEnded(granted.session(), granted.number(), true);
        SpareTokens spareTokens =
                spareTokens(
                        state ->
                                state.cachedCount() > 0
                                                && state.claimState(
                                                                granted.session(), granted.number())
                                                        instanceof ClaimState.Holding holding
                                        ? Optional.of(state.spareTokensToPush(holding.hold()))
                                        : Optional.empty());
        return answers.granted(
                granted.number(), granted.token(), granted.deadlineMillis(), spareTokens);
    }

    /** Returns the push that notifies a waiter of its refusal. */
    Response refused(Notice.WaiterRefused refused) {
        times.waitEnded(refused.session(), refused.number(), false);
        return new Response.WaitRefused(
                refused.number(),
                refused.why().code() == ErrorCode.DENIED
                        ? Answers.RIGHT_REVOKED
                        : Answers.refused(refused.why()));
    }

    /**
     * Reads a cached hold's spare tokens, the fencing tokens with which its client reacquires the
     * lock locally. They are assigned at the end of the log entry, too late to be part of the
     * command's outcome.
     */
    private SpareTokens spareTokens(Function<LockStateMachine, Optional<SpareTokens>> reader) {
        SpareTokens spareTokens = log.read(reader).orElse(SpareTokens.NONE);
        if (!spareTokens.isEmpty()) {
            mayHaveCachedLocks = true;
        }
        return spareTokens;
    }
}
