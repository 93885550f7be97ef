package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.WaitWalk.Scope;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** The rules for bypassing a set in format 6, kept so that old logs replay unchanged. */
final class LegacySetPasses {
    private static final long FIRST_PAUSE_MILLIS = 50;
    private static final long MAX_PAUSE_MILLIS = 3_600_000;

    private final Locks locks;
    private final Sessions sessions;
    private final Claims claims;
    private final SetQueues queues;
    private final LongConsumer reviewScheduler;

    /**
     * Creates the rules for one state machine.
     *
     * @param reviewScheduler receives the cluster time at which a pause ends
     */
    LegacySetPasses(
            Locks locks,
            Sessions sessions,
            Claims claims,
            SetQueues queues,
            LongConsumer reviewScheduler) {
        this.locks = locks;
        this.sessions = sessions;
        this.claims = claims;
        this.queues = queues;
        this.reviewScheduler = reviewScheduler;
    }

    /** Grants the waiters that {@code from} depends on and that may bypass a set. */
    void review(LogPosition at, Claim from, WorkBudget.Search search) {
        List<Claim> bypassingWaits = new ArrayList<>();
        Predicate<Claim> collectIfBypassing =
                wait -> passes(at, wait, search) && bypassingWaits.add(wait);
        while (search.step()
                && queues.isWaiting(from)
                && new WaitWalk(sessions, locks, search, Scope.SESSION)
                        .finds(from, collectIfBypassing, hold -> false)) {
            claims.grantOutOfTurn(at, bypassingWaits.remove(0));
        }
    }

    /** Decides whether the claim bypasses the sets ahead of it, and if so updates their state. */
    boolean passes(LogPosition at, Claim claim, WorkBudget.Search search) {
        if (sessions.get(claim.session()).holdCount() == 0) {
            return false;
        }
        Set<Claim> sets = queues.setsAhead(claim, search);
        List<SetPass> newStates = new ArrayList<>();
        for (Claim set : sets) {
            SetPass pass = afterPass(set, claim, claims.tokenAt(at), claims.clockMillis());
            // An owner in an untimed wait cannot release, so delaying it would not help the set.
            boolean isPaused = pass == null;
            if ((isPaused && !claim.isUntimed())
                    || !queues.waitsFor(
                            set, claim, search, isPaused ? Scope.OWNER : Scope.SESSION)) {
                if (isPaused) {
                    reviewScheduler.accept(nextRoundMillis(set));
                }
                return false;
            }
            if (pass != null) {
                newStates.add(pass);
            }
        }
        newStates.forEach(locks.passes()::put);
        return !sets.isEmpty();
    }

    /**
     * Returns the set's state after another bypass, or null if it may not be bypassed now.
     *
     * <p>Bypasses that cannot recur indefinitely are not counted: see {@link #isExempt}. Apart from
     * those, a round allows one bypass per lock. If the set is still waiting after a pause, its
     * blockers may need more, so a new round begins. The pause doubles each time, and so eventually
     * outlasts holds that merely overlap.
     *
     * @param token the token that the bypassing claim would get
     */
    private @Nullable SetPass afterPass(Claim set, Claim claim, long token, long clockMillis) {
        SetPass oldState = locks.passes().of(set);
        int requestedLocks = SetPasses.bits(set, claim);
        long roundToken = oldState == null ? token : oldState.roundToken();
        int passedLocks = oldState == null ? 0 : oldState.passedLocks();
        long pauseMillis = oldState == null ? FIRST_PAUSE_MILLIS : oldState.pauseMillis();
        if (oldState != null
                && (passedLocks & requestedLocks) != 0
                && !isExempt(set, requestedLocks, roundToken)) {
            if (clockMillis < oldState.lastPassMillis() + pauseMillis) {
                return null;
            }
            roundToken = token;
            passedLocks = 0;
            pauseMillis = Math.min(MAX_PAUSE_MILLIS, 2 * pauseMillis);
        }
        passedLocks |= isExempt(set, requestedLocks, roundToken) ? 0 : requestedLocks;
        return new SetPass(
                set.session(), set.number(), roundToken, passedLocks, pauseMillis, clockMillis);
    }

    /** Returns when the next round can begin for a set that may not be bypassed now. */
    private long nextRoundMillis(Claim set) {
        SetPass pass = Objects.requireNonNull(locks.passes().of(set));
        return pass.lastPassMillis() + pass.pauseMillis();
    }

    /**
     * Whether a bypass is exempt from the round's limit. It is exempt if an earlier waiter or a
     * hold from before the round blocks the set anyway, or if the requested locks sort after a held
     * lock of the set. The latter cannot recur indefinitely, and suffices for callers that lock in
     * name order.
     */
    private boolean isExempt(Claim set, int requestedLocks, long roundToken) {
        List<LockName> names = set.names();
        LockName firstHeld = null;
        LockName firstRequested = null;
        for (int at = 0; at < names.size(); at++) {
            Lock lock = locks.get(names.get(at));
            Grant hold = lock.oldestGrant();
            if (!set.equals(lock.head()) || (hold != null && hold.token() < roundToken)) {
                return true;
            }
            firstHeld = hold == null ? firstHeld : first(firstHeld, lock.name());
            firstRequested =
                    (requestedLocks & (1 << at)) == 0
                            ? firstRequested
                            : first(firstRequested, lock.name());
        }
        return firstHeld != null
                && firstRequested != null
                && firstHeld.compareTo(firstRequested) < 0;
    }

    private static LockName first(@Nullable LockName one, LockName other) {
        return one != null && one.compareTo(other) < 0 ? one : other;
    }
}
