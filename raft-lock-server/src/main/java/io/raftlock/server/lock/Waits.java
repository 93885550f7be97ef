package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Refuses waits that could never end. Owned by the state machine. */
final class Waits {
    private final Sessions sessions;
    private final Locks locks;
    private final Claims claims;
    private final WorkBudget budget;
    private final Rules rules;

    Waits(Sessions sessions, Locks locks, Claims claims, WorkBudget budget, Rules rules) {
        this.sessions = sessions;
        this.locks = locks;
        this.claims = claims;
        this.budget = budget;
        this.rules = rules;
    }

    /** Returns a refusal if the claim asks for more permits than there are, or null. */
    Outcome.@Nullable Refused refusalForSize(Claim claim) {
        LockMode mode = claim.lock().mode();
        if (mode.kind() != LockMode.Kind.SEMAPHORE || rules.isLegacy()) {
            return null;
        }
        int limit = locks.limitOf(claim.name(), mode);
        return mode.permits() > limit ? tooManyPermits(claim, limit) : null;
    }

    /** Refuses the waiters of a semaphore that ask for more permits than it has now. */
    void refuseOversized(LockName name) {
        Lock lock = locks.get(name);
        for (Claim waiter : lock.waitingForMoreThan(lock.limit())) {
            claims.refuseWaiter(waiter, tooManyPermits(waiter, lock.limit()));
        }
    }

    private static Outcome.Refused tooManyPermits(Claim claim, int limit) {
        return new Outcome.Refused(
                ErrorCode.TOO_MANY_PERMITS,
                "the semaphore has "
                        + limit
                        + (limit == 1 ? " permit, so " : " permits, so ")
                        + claim.permits()
                        + " cannot be acquired: ask for fewer, or resize it");
    }

    /** Returns a refusal if the claim would deadlock by waiting, or else null. */
    Outcome.@Nullable Refused refusalForWait(Session session, Claim claim) {
        if (!claim.isUntimed()) {
            return null;
        }
        // Only an owner that others wait for can be part of a cycle.
        boolean holdsAnything =
                session.ownerHoldsAnyLock(claim) || !claim.cachedHoldsInUse().isEmpty();
        BlockedOwners blocked = sessions.blockedOwners();
        List<Deadlocks.Link> cycle = List.of();
        // Deadlocks.findCycle assumes that lock sets can be bypassed. Older log formats forbid
        // bypasses, so they need the legacy search.
        if (!rules.isLegacy()) {
            if (holdsAnything) {
                cycle = Deadlocks.findCycle(claim, locks, blocked, budget.search());
            }
        } else if (holdsAnything || blocked.waitOf(claim.owner()) != null) {
            cycle = new LegacyDeadlocks(locks, blocked).findCycle(claim);
        }
        return cycle.isEmpty()
                ? null
                : new Outcome.Refused(
                        ErrorCode.DEADLOCK, DeadlockText.of(cycle, sessions::client, rules));
    }

    /**
     * Breaks the deadlocks caused by shrinking a semaphore. Every such deadlock involves a holder
     * of the semaphore.
     */
    void refuseDeadlocked(LogPosition position, LockName name) {
        Lock lock = locks.find(name);
        if (lock == null || lock.waiterCount() == 0) {
            return;
        }
        for (Grant hold :
                sessions.blockedOwners().holdsOfBlockedOwners(lock, null, budget.search())) {
            Claim wait = sessions.blockedOwners().waitOfHolder(hold);
            Outcome.Refused refusal =
                    wait == null ? null : refusalForWait(sessions.get(wait.session()), wait);
            if (wait != null && refusal != null) {
                claims.refuseWaiter(wait, refusal);
                wait.names().forEach(awaitedName -> claims.admitWaiters(position, awaitedName));
            }
        }
    }
}
