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

/**
 * The rules of log format 6 for letting a request bypass ("pass") a waiting lock set, kept so that
 * old logs replay unchanged. Bypasses are allowed in <i>rounds</i>, separated by <i>pauses</i> that
 * give the set a chance to be granted. {@link SetPassing} has the current rules.
 */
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
     * @param reviewScheduler schedules another check of the waiters for the given cluster time, at
     *     which a pause ends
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

    /**
     * Follows the wait-for graph from the given claim, and grants each waiter that may bypass a
     * set.
     */
    void review(LogPosition position, Claim start, WorkBudget.Search search) {
        List<Claim> bypassingWaits = new ArrayList<>();
        Predicate<Claim> collectIfBypassing =
                wait -> tryBypass(position, wait, search) && bypassingWaits.add(wait);
        while (search.step()
                && queues.isWaiting(start)
                && new WaitWalk(sessions, locks, search, Scope.SESSION)
                        .anyMatch(start, collectIfBypassing, hold -> false)) {
            claims.grantOutOfTurn(position, bypassingWaits.remove(0));
        }
    }

    /** Decides whether the claim bypasses the sets ahead of it, and if so updates their state. */
    boolean tryBypass(LogPosition position, Claim claim, WorkBudget.Search search) {
        if (sessions.get(claim.session()).holdCount() == 0) {
            return false;
        }
        Set<Claim> sets = queues.setsAhead(claim, search);
        List<SetPass> newStates = new ArrayList<>();
        for (Claim set : sets) {
            SetPass pass =
                    stateAfterBypass(set, claim, claims.tokenAt(position), claims.clockMillis());
            // An owner that waits without a timeout may bypass even during a pause. It cannot
            // release its locks while it waits, so delaying it would not help the set.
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
        newStates.forEach(locks.setPasses()::put);
        return !sets.isEmpty();
    }

    /**
     * Returns the set's state after another bypass, or null if it may not be bypassed now.
     *
     * <p>Bypasses that cannot recur indefinitely are not counted: see {@link #isExempt}. Apart from
     * those, a round allows one bypass per lock. If the set is still waiting after a pause, the
     * callers that block it may need more locks, so a new round begins. The pause doubles each
     * time, and so eventually outlasts the holds of independent callers, which end without needing
     * another lock.
     *
     * @param token the token that the bypassing claim would get
     */
    private @Nullable SetPass stateAfterBypass(
            Claim set, Claim claim, long token, long clockMillis) {
        SetPass oldState = locks.setPasses().of(set);
        int requestedLocks = SetPasses.requestedLockMask(set, claim);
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
        SetPass pass = Objects.requireNonNull(locks.setPasses().of(set));
        return pass.lastPassMillis() + pass.pauseMillis();
    }

    /**
     * Whether a bypass is exempt from the round's limit. There are two cases:
     *
     * <ul>
     *   <li>The set is blocked anyway, by an earlier waiter or by a hold from before the round.
     *   <li>The requested locks sort after one of the set's locks that is held. Such bypasses
     *       cannot recur indefinitely, and they let callers that lock in name order finish.
     * </ul>
     */
    private boolean isExempt(Claim set, int requestedLocks, long roundToken) {
        List<LockName> names = set.names();
        LockName firstHeld = null;
        LockName firstRequested = null;
        for (int index = 0; index < names.size(); index++) {
            Lock lock = locks.get(names.get(index));
            Grant hold = lock.oldestGrant();
            if (!set.equals(lock.head()) || (hold != null && hold.token() < roundToken)) {
                return true;
            }
            firstHeld = hold == null ? firstHeld : minName(firstHeld, lock.name());
            firstRequested =
                    (requestedLocks & (1 << index)) == 0
                            ? firstRequested
                            : minName(firstRequested, lock.name());
        }
        return firstHeld != null
                && firstRequested != null
                && firstHeld.compareTo(firstRequested) < 0;
    }

    private static LockName minName(@Nullable LockName one, LockName other) {
        return one != null && one.compareTo(other) < 0 ? one : other;
    }
}
