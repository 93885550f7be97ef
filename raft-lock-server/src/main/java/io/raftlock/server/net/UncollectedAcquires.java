package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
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
import io.raftlock.server.wire.HttpNumbers;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The acquires of HTTP callers that wait, or whose grant no caller has collected. The leader
 * cancels those that no node asks about any more. For use by any thread: the table is synchronized,
 * always within a read of the state and never around one.
 *
 * <p>A collected grant must never be cancelled. Collecting and cancelling both use the acquire's
 * spare number, so the log decides between them, whatever the timers do. If the session has gone on
 * so far that this number is forgotten, the leader decides alone: it cancels only what it has seen
 * waiting and never reported as granted, hides the grant from then on, and proposes in its own
 * term.
 */
final class UncollectedAcquires {
    static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Callers and nodes may still be waiting for the old leader to answer. */
    static final long FAILOVER_GRACE_NANOS = 2 * GRACE_NANOS;

    private static final int MAX_CHECKS_PER_TURN = 1_000;
    private static final long NOT_LEADING = -1;

    private record Key(SessionId session, long number) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int bySession = session.compareTo(other.session);
            return bySession != 0 ? bySession : Long.compare(number, other.number);
        }
    }

    /** What a caller can know of the grant. */
    private enum Visibility {
        UNREPORTED,
        MAYBE_REPORTED,
        HIDDEN
    }

    private record Watch(long deadlineNanos, Visibility visibility) {}

    private final LeaderLog log;
    private final LongSupplier leaderNanos;

    /** The one that was asked about longest ago comes first. */
    private final Map<Key, Watch> watched = new LinkedHashMap<>();

    private volatile long term = NOT_LEADING;

    UncollectedAcquires(LeaderLog log, LongSupplier leaderNanos) {
        this.log = log;
        this.leaderNanos = leaderNanos;
    }

    /** Takes over what earlier leaders have left. */
    void lead(long term) {
        log.read(state -> takeOver(term, state));
    }

    private synchronized int takeOver(long term, LockStateMachine state) {
        if (term != this.term) {
            // A cancel of an earlier term has been applied by now, or never will be.
            watched.clear();
        }
        this.term = term;
        for (Claim claim : state.requests().claimsFrom(HttpNumbers.LOWEST)) {
            Key key = new Key(claim.session(), claim.number());
            if (isUncollected(state, key) && HttpNumbers.isAcquire(claim.number(), claim.lock())) {
                watch(state, key, FAILOVER_GRACE_NANOS);
            }
        }
        return watched.size();
    }

    synchronized void follow() {
        term = NOT_LEADING;
        // A keep-alive may still be answered, and the next leader may commit these cancels.
        watched.values().removeIf(watch -> watch.visibility() != Visibility.HIDDEN);
    }

    /** An HTTP acquire has been applied. */
    void applied(Request.Acquire acquire) {
        log.read(state -> watchIfUncollected(state, new Key(acquire.session(), acquire.number())));
    }

    private synchronized boolean watchIfUncollected(LockStateMachine state, Key key) {
        boolean isWatched = term != NOT_LEADING && isUncollected(state, key);
        if (isWatched) {
            watch(state, key, GRACE_NANOS);
        }
        return isWatched;
    }

    /** A cancel has been applied, which settles an acquire if it has its spare number. */
    void cancelled(Request.CancelAcquire cancel) {
        if (cancel.number() > HttpNumbers.LOWEST) {
            synchronized (this) {
                watched.remove(new Key(cancel.session(), cancel.number() - 1));
            }
        }
    }

    /**
     * Answers the repeat of an HTTP acquire that waits or holds, so that a long wait adds nothing
     * to the log or the metrics. The answer may be stale: the gateway confirms it with a
     * keep-alive.
     *
     * @return empty if the acquire has to go through the log
     */
    synchronized Optional<Response> answerRepeat(
            LockStateMachine state, Request.Acquire acquire, Answers answers) {
        Key key = new Key(acquire.session(), acquire.number());
        Claim claim = state.requests().claim(key.session(), key.number()).orElse(null);
        if (claim == null || (isForgotten(state, key) && !watched.containsKey(key))) {
            return Optional.empty();
        }
        if (claim.lock().mode().permits() != acquire.lock().mode().permits()) {
            return Optional.of(
                    new Response.Refused(
                            ErrorCode.MALFORMED,
                            "this requestId was used to ask for %d permits: repeat it unchanged, or use a new one"
                                    .formatted(claim.lock().mode().permits())));
        }
        watchIfUncollected(state, key);
        if (state.claimState(key.session(), key.number()) instanceof ClaimState.Holding holding) {
            Grant hold = holding.hold();
            return Optional.of(
                    answers.granted(
                            key.number(), hold.token(), hold.deadlineMillis(), SpareTokens.NONE));
        }
        return Optional.of(new Response.Queued(state.waiterCount(claim.name())));
    }

    /**
     * A keep-alive asks about an acquire, which shows that its caller is still there.
     *
     * @return what to tell it
     */
    ClaimState askedAbout(LockStateMachine state, SessionId session, long number) {
        ClaimState claim = state.claimState(session, number);
        return number < HttpNumbers.LOWEST ? claim : askedAbout(new Key(session, number), claim);
    }

    private synchronized ClaimState askedAbout(Key key, ClaimState claim) {
        Watch watch = watched.get(key);
        if (watch == null || claim instanceof ClaimState.Gone) {
            return claim;
        }
        if (watch.visibility() == Visibility.HIDDEN) {
            return new ClaimState.Waiting();
        }
        boolean isGranted = claim instanceof ClaimState.Holding;
        renew(key, GRACE_NANOS, isGranted ? Visibility.MAYBE_REPORTED : watch.visibility());
        return claim;
    }

    /**
     * Cancels the acquires whose time is over. One that outlasts its cancel comes due again.
     *
     * @param applied told of each cancel that was applied, on the apply thread
     */
    void expire(Consumer<Request.CancelAcquire> applied) {
        long proposingTerm = term;
        if (proposingTerm != NOT_LEADING && firstDue() != null) {
            log.read(this::cancels)
                    .forEach(
                            cancel ->
                                    log.propose(
                                            proposingTerm,
                                            Command.of(cancel),
                                            verdict -> {
                                                if (verdict instanceof Verdict.Done done
                                                        && done.outcome()
                                                                instanceof Outcome.Cancelled) {
                                                    applied.accept(cancel);
                                                }
                                            }));
        }
    }

    private synchronized @Nullable Key firstDue() {
        if (watched.isEmpty()) {
            return null;
        }
        Map.Entry<Key, Watch> first = watched.entrySet().iterator().next();
        boolean isDue = leaderNanos.getAsLong() - first.getValue().deadlineNanos() >= 0;
        return isDue ? first.getKey() : null;
    }

    private synchronized List<Request.CancelAcquire> cancels(LockStateMachine state) {
        SessionRequests requests = state.requests();
        List<Request.CancelAcquire> cancels = new ArrayList<>();
        for (int checks = 0; checks < MAX_CHECKS_PER_TURN; checks++) {
            Key key = firstDue();
            Watch watch = key == null ? null : watched.remove(key);
            if (key == null || watch == null) {
                break;
            }
            if (requests.claim(key.session(), key.number()).isEmpty()) {
                continue;
            }
            long spare = HttpNumbers.spare(key.number());
            if (requests.isUnused(key.session(), spare)) {
                renew(key, GRACE_NANOS, watch.visibility());
                cancels.add(new Request.CancelAcquire(key.session(), spare, 0, key.number()));
            } else if (isForgotten(state, key) && watch.visibility() != Visibility.MAYBE_REPORTED) {
                renew(key, GRACE_NANOS, Visibility.HIDDEN);
                cancels.add(cancelUnderNewNumber(requests, key));
            }
        }
        return cancels;
    }

    private static Request.CancelAcquire cancelUnderNewNumber(SessionRequests requests, Key key) {
        long id = HttpNumbers.id(requests.answeredUpTo(key.session())) + HttpNumbers.WINDOW;
        long number = HttpNumbers.of(id, "expire " + key.number());
        return new Request.CancelAcquire(key.session(), number, 0, key.number());
    }

    private static boolean isUncollected(LockStateMachine state, Key key) {
        ClaimState claim = state.claimState(key.session(), key.number());
        return claim instanceof ClaimState.Waiting
                || (claim instanceof ClaimState.Holding
                        && state.requests()
                                .isUnused(key.session(), HttpNumbers.spare(key.number())));
    }

    private static boolean isForgotten(LockStateMachine state, Key key) {
        return key.number() <= state.requests().answeredUpTo(key.session());
    }

    private void watch(LockStateMachine state, Key key, long graceNanos) {
        Watch known = watched.get(key);
        if (known != null && known.visibility() == Visibility.HIDDEN) {
            return;
        }
        boolean waits = state.claimState(key.session(), key.number()) instanceof ClaimState.Waiting;
        Visibility first = waits ? Visibility.UNREPORTED : Visibility.MAYBE_REPORTED;
        renew(key, graceNanos, known == null ? first : known.visibility());
    }

    private void renew(Key key, long graceNanos, Visibility visibility) {
        watched.remove(key);
        watched.put(key, new Watch(leaderNanos.getAsLong() + graceNanos, visibility));
    }
}
