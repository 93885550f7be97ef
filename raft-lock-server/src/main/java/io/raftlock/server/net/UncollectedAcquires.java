package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.ClaimState;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.SessionRequests;
import io.raftlock.server.lock.SpareTokens;
import io.raftlock.server.log.LeaderLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.net.AcquireWatches.AcquireId;
import io.raftlock.server.net.AcquireWatches.Visibility;
import io.raftlock.server.net.AcquireWatches.Watch;
import io.raftlock.server.wire.HttpNumbers;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Tracks HTTP acquires that are still waiting, or whose grant is uncollected. A grant is
 * <i>collected</i> when a gateway records in the log that it is passing the grant to a caller. The
 * leader cancels an acquire that no gateway polls within the {@linkplain #RECONNECT_GRACE_NANOS
 * reconnect grace period}.
 *
 * <p>For use by any thread. Lock order: start a read of the state before taking this object's
 * monitor, never the reverse.
 *
 * <p>A collected grant must never be cancelled. The commands that collect and cancel share one
 * request number, the acquire's {@linkplain HttpNumbers#spare spare number}, so only the first of
 * them in the log takes effect.
 *
 * <p>After many later requests in the session, the state no longer remembers whether the spare
 * number was used. The leader then follows three rules instead:
 *
 * <ul>
 *   <li>It cancels only an acquire that it saw waiting and never reported as granted.
 *   <li>Once it decides to cancel, it hides any grant of that acquire from keep-alives.
 *   <li>It proposes the cancel only in its own term.
 * </ul>
 *
 * <p>When an uncollected grant is cancelled, the session's other acquires of that lock lose their
 * reconnect grace period. Otherwise a caller that keeps disconnecting and sending new acquires
 * would block the lock forever.
 */
final class UncollectedAcquires {
    /** The reconnect grace period: how long an acquire is kept without being polled. */
    static final long RECONNECT_GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The reconnect grace period after a failover. It is longer because callers and gateways may
     * still be waiting for the old leader.
     */
    static final long FAILOVER_RECONNECT_GRACE_NANOS = 2 * RECONNECT_GRACE_NANOS;

    private static final int MAX_CHECKS_PER_TURN = 1_000;
    private static final long NOT_LEADING = -1;

    private final LeaderLog log;
    private final LongSupplier leaderNanos;

    private final AcquireWatches watches = new AcquireWatches();

    private volatile long term = NOT_LEADING;

    UncollectedAcquires(LeaderLog log, LongSupplier leaderNanos) {
        this.log = log;
        this.leaderNanos = leaderNanos;
    }

    /** Starts tracking the uncollected acquires left by earlier leaders. */
    void leaderStarted(long term) {
        log.read(state -> watchInheritedAcquires(term, state));
    }

    private synchronized int watchInheritedAcquires(long term, LockStateMachine state) {
        if (term != this.term) {
            // The old watches are no longer needed: any cancel proposed in an earlier term has been
            // applied by now, or never will be.
            watches.removeIf(any -> true);
        }
        this.term = term;
        for (Claim claim : state.requests().claimsFrom(HttpNumbers.LOWEST)) {
            AcquireId key = new AcquireId(claim.session(), claim.number());
            if (isUncollected(state, key) && HttpNumbers.isAcquire(claim.number(), claim.lock())) {
                watch(state, key, FAILOVER_RECONNECT_GRACE_NANOS);
            }
        }
        return watches.size();
    }

    synchronized void leaderStopped() {
        term = NOT_LEADING;
        // Keep the watches of acquires that are being cancelled, so that their grants stay hidden:
        // this node may still answer a keep-alive, and the next leader may commit the cancels.
        watches.removeIf(watch -> watch.visibility != Visibility.HIDDEN);
    }

    /** Called when an HTTP acquire has been applied. */
    void applied(ClientConnection connection, Request.Acquire acquire) {
        log.read(
                state ->
                        watchIfUncollected(
                                connection,
                                state,
                                new AcquireId(acquire.session(), acquire.number())));
    }

    private synchronized boolean watchIfUncollected(
            ClientConnection connection, LockStateMachine state, AcquireId key) {
        boolean isWatched = term != NOT_LEADING && isUncollected(state, key);
        if (isWatched) {
            Watch watch = watch(state, key, RECONNECT_GRACE_NANOS);
            watch.callerWaitsAt(connection);
            watch.hasReconnectGrace = true;
        }
        return isWatched;
    }

    /**
     * Called when a cancel has been applied. If it used an acquire's spare number, that acquire has
     * been either collected or cancelled, and is no longer tracked.
     */
    void cancelled(Request.CancelAcquire cancel) {
        if (cancel.number() > HttpNumbers.LOWEST) {
            synchronized (this) {
                // A spare number is its acquire's number plus one.
                watches.remove(new AcquireId(cancel.session(), cancel.number() - 1));
            }
        }
    }

    /**
     * Answers a retry of an HTTP acquire that is waiting or granted, so that a long wait adds
     * nothing to the log or the metrics. The answer may be stale, so the gateway confirms it with a
     * keep-alive.
     *
     * @return empty if the acquire has to go through the log
     */
    synchronized Optional<Response> answerRetry(
            ClientConnection connection,
            LockStateMachine state,
            Request.Acquire acquire,
            Answers answers) {
        AcquireId key = new AcquireId(acquire.session(), acquire.number());
        Claim claim = state.requests().claim(key.session(), key.number()).orElse(null);
        if (claim == null || (isResponseForgotten(state, key) && watches.find(key) == null)) {
            return Optional.empty();
        }
        if (claim.lock().mode().permits() != acquire.lock().mode().permits()) {
            return Optional.of(
                    new Response.Refused(
                            ErrorCode.MALFORMED,
                            "this requestId was used to ask for %s permits: repeat it unchanged, or use a new one"
                                    .formatted(claim.lock().mode().permits())));
        }
        watchIfUncollected(connection, state, key);
        if (state.claimState(key.session(), key.number()) instanceof ClaimState.Holding holding) {
            Grant hold = holding.hold();
            return Optional.of(
                    answers.granted(
                            key.number(), hold.token(), hold.deadlineMillis(), SpareTokens.NONE));
        }
        return Optional.of(new Response.Queued(state.waiterCount(claim.name())));
    }

    /**
     * Records that a keep-alive has polled an acquire, which shows that its caller is still
     * connected.
     *
     * @return the state to report to the caller
     */
    ClaimState recordPoll(
            ClientConnection connection, LockStateMachine state, SessionId session, long number) {
        ClaimState claim = state.claimState(session, number);
        return number < HttpNumbers.LOWEST
                ? claim
                : recordPoll(connection, new AcquireId(session, number), claim);
    }

    private synchronized ClaimState recordPoll(
            ClientConnection connection, AcquireId key, ClaimState claim) {
        Watch watch = watches.find(key);
        if (watch == null || claim instanceof ClaimState.Gone) {
            return claim;
        }
        if (watch.visibility == Visibility.HIDDEN) {
            return new ClaimState.Waiting();
        }
        if (claim instanceof ClaimState.Holding) {
            watch.visibility = Visibility.MAYBE_REPORTED;
        }
        watch.callerWaitsAt(connection);
        resetDeadline(watch, RECONNECT_GRACE_NANOS);
        return claim;
    }

    synchronized void callerLeft(ClientConnection connection, Request.CallerLeft request) {
        Watch watch = watches.find(new AcquireId(request.session(), request.acquireNumber()));
        if (watch != null) {
            watch.callerLeft(connection);
            makeDueIfAbandoned(watch);
        }
    }

    private void makeDueIfAbandoned(Watch watch) {
        if (!watch.hasReconnectGrace && watch.gateways().isEmpty()) {
            resetDeadline(watch, 0);
        }
    }

    /** Returns the connections of the gateways at which callers wait for an acquire. */
    List<ClientConnection> gatewaysOf(SessionId session, long number) {
        if (number < HttpNumbers.LOWEST) {
            return List.of();
        }
        synchronized (this) {
            Watch watch = watches.find(new AcquireId(session, number));
            return watch == null ? List.of() : watch.gateways();
        }
    }

    /**
     * Cancels the acquires whose deadline has passed. If a cancel does not take effect, the acquire
     * is checked again after another reconnect grace period.
     *
     * @param onCancelled called on the apply thread for each cancel that was applied
     */
    void cancelOverdue(Consumer<Request.CancelAcquire> onCancelled) {
        long proposingTerm = term;
        if (proposingTerm != NOT_LEADING && firstDue() != null) {
            log.read(this::dueCancels)
                    .forEach(
                            cancel ->
                                    log.propose(
                                            proposingTerm,
                                            Command.of(cancel),
                                            verdict -> {
                                                if (verdict instanceof Verdict.Done done
                                                        && done.outcome()
                                                                instanceof Outcome.Cancelled) {
                                                    onCancelled.accept(cancel);
                                                }
                                            }));
        }
    }

    private synchronized @Nullable Watch firstDue() {
        return watches.firstDue(leaderNanos.getAsLong());
    }

    /** Returns whether {@link #cancelOverdue} has more work that is already due. */
    boolean isAnyDue() {
        return term != NOT_LEADING && firstDue() != null;
    }

    private synchronized List<Request.CancelAcquire> dueCancels(LockStateMachine state) {
        List<Request.CancelAcquire> cancels = new ArrayList<>();
        // For each session, the locks whose uncollected grants are being cancelled.
        Map<SessionId, Set<LockName>> blockedLocks = new TreeMap<>();
        for (int checks = 0; checks < MAX_CHECKS_PER_TURN; checks++) {
            Watch watch = firstDue();
            if (watch == null) {
                break;
            }
            Request.CancelAcquire cancel = cancelRequestFor(state, watch);
            if (cancel == null) {
                watches.remove(watch.key);
                continue;
            }
            resetDeadline(watch, RECONNECT_GRACE_NANOS);
            cancels.add(cancel);
            if (watch.hasReconnectGrace
                    && state.claimState(cancel.session(), cancel.acquireNumber())
                            instanceof ClaimState.Holding holding) {
                blockedLocks
                        .computeIfAbsent(cancel.session(), any -> new HashSet<>())
                        .add(holding.hold().claim().name());
            }
            watch.hasReconnectGrace = false;
        }
        blockedLocks.forEach((session, names) -> endGrace(state.requests(), session, names));
        return cancels;
    }

    /** Ends the reconnect grace period of the session's acquires of the named locks. */
    private void endGrace(SessionRequests requests, SessionId session, Set<LockName> names) {
        for (Watch watch : watches.of(session)) {
            if (watch.hasReconnectGrace
                    && requests.claim(session, watch.key.number())
                            .filter(claim -> names.contains(claim.name()))
                            .isPresent()) {
                watch.hasReconnectGrace = false;
                makeDueIfAbandoned(watch);
            }
        }
    }

    /**
     * Returns the request that cancels the acquire, or null if it has ended or may have been
     * collected.
     */
    private static Request.@Nullable CancelAcquire cancelRequestFor(
            LockStateMachine state, Watch watch) {
        SessionRequests requests = state.requests();
        AcquireId key = watch.key;
        if (requests.claim(key.session(), key.number()).isEmpty()) {
            return null;
        }
        long spareNumber = HttpNumbers.spare(key.number());
        if (requests.isUnused(key.session(), spareNumber)) {
            return new Request.CancelAcquire(key.session(), spareNumber, 0, key.number());
        }
        if (isResponseForgotten(state, key) && watch.visibility != Visibility.MAYBE_REPORTED) {
            watch.visibility = Visibility.HIDDEN;
            return cancelWithNewNumber(requests, key);
        }
        return null;
    }

    /**
     * Builds a cancel with a request number inside the retry window, for an acquire whose spare
     * number is too old to use.
     */
    private static Request.CancelAcquire cancelWithNewNumber(
            SessionRequests requests, AcquireId key) {
        long id = HttpNumbers.id(requests.answeredUpTo(key.session())) + HttpNumbers.WINDOW;
        long number = HttpNumbers.of(id, "expire " + key.number());
        return new Request.CancelAcquire(key.session(), number, 0, key.number());
    }

    private static boolean isUncollected(LockStateMachine state, AcquireId key) {
        ClaimState claim = state.claimState(key.session(), key.number());
        return claim instanceof ClaimState.Waiting
                || (claim instanceof ClaimState.Holding
                        && state.requests()
                                .isUnused(key.session(), HttpNumbers.spare(key.number())));
    }

    /** Returns whether the state no longer remembers the response to the acquire. */
    private static boolean isResponseForgotten(LockStateMachine state, AcquireId key) {
        return key.number() <= state.requests().answeredUpTo(key.session());
    }

    private Watch watch(LockStateMachine state, AcquireId key, long graceNanos) {
        boolean isWaiting =
                state.claimState(key.session(), key.number()) instanceof ClaimState.Waiting;
        Watch watch =
                watches.add(key, isWaiting ? Visibility.UNREPORTED : Visibility.MAYBE_REPORTED);
        if (watch.visibility != Visibility.HIDDEN) {
            resetDeadline(watch, graceNanos);
        }
        return watch;
    }

    private void resetDeadline(Watch watch, long graceNanos) {
        watches.setDeadline(watch, leaderNanos.getAsLong() + graceNanos);
    }
}
