package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.WaitWalk.Scope;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/** Finds the lock sets that block a claim, and what those sets are waiting for. */
final class SetQueues {
    private final Sessions sessions;
    private final Locks locks;

    SetQueues(Sessions sessions, Locks locks) {
        this.sessions = sessions;
        this.locks = locks;
    }

    boolean isWaiting(Claim claim) {
        Session session = sessions.find(claim.session());
        return session != null && session.isWaiting(claim.number());
    }

    /**
     * Returns the lock sets that head the queues of the claim's locks. The result is empty if
     * anything other than a lock set blocks the claim, or if the search runs out of steps.
     */
    Set<Claim> setsAhead(Claim claim, WorkBudget.Search search) {
        Set<Claim> sets = new TreeSet<>(Claim.ORDER);
        for (LockName name : claim.names()) {
            Lock lock = locks.find(name);
            Claim head = lock == null ? null : lock.head();
            if (!search.step() || (lock != null && !lock.isFree())) {
                return Set.of();
            }
            if (head != null && !head.equals(claim)) {
                if (!head.isLockSet()) {
                    return Set.of();
                }
                sets.add(head);
            }
        }
        return Collections.unmodifiableSet(sets);
    }

    /**
     * Whether the lock set waits, directly or indirectly, for a hold that might not be released
     * until {@code claim} is granted, such as a hold of the claim's owner.
     *
     * @param scope determines which requests are assumed to delay the release of a hold
     */
    boolean waitsFor(Claim set, Claim claim, WorkBudget.Search search, Scope scope) {
        return new WaitWalk(sessions, locks, search, scope).waitsFor(set, claim);
    }
}
