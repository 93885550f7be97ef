package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * One breadth-first walk over what a claim waits for: from a wait to the holds of its locks, or to
 * the set that keeps a free lock, and from a hold to the waits that may keep it from ending.
 *
 * <p>A program can keep a grant while it asks for another, and the cluster cannot tell. So beside
 * the wait of the hold's own owner, all later requests of its session count, unless the walk is
 * exact. Nothing may change while a walk is under way.
 */
final class WaitWalk {
    private final Sessions sessions;
    private final Locks locks;
    private final WorkBudget.Search search;
    private final boolean isExact;
    private final ArrayDeque<Iterator<Claim>> open = new ArrayDeque<>();
    private final Set<LockName> seenLocks = new LinkedHashSet<>();
    private final TreeSet<Claim> seenWaits = new TreeSet<>(Claim.ORDER);

    /** For each session, the request number after which all waits have been found. */
    private final LinkedHashMap<SessionId, Long> foundAfter = new LinkedHashMap<>();

    WaitWalk(Sessions sessions, Locks locks, WorkBudget.Search search, boolean isExact) {
        this.sessions = sessions;
        this.locks = locks;
        this.search = search;
        this.isExact = isExact;
    }

    /** Walks until a wait or a hold is the one that is looked for, and returns whether one was. */
    boolean finds(Claim from, Predicate<Claim> isWait, Predicate<Grant> isHold) {
        open.add(List.of(from).iterator());
        while (!open.isEmpty() && search.step()) {
            if (!open.element().hasNext()) {
                open.remove();
                continue;
            }
            Claim wait = open.element().next();
            if (seenWaits.add(wait) && (isWait.test(wait) || findsHold(wait, isHold))) {
                return true;
            }
        }
        return false;
    }

    private boolean findsHold(Claim wait, Predicate<Grant> isHold) {
        for (LockName name : wait.names()) {
            Lock lock = search.step() && seenLocks.add(name) ? locks.find(name) : null;
            if (lock == null || lock.kind() == LockMode.Kind.LATCH) {
                continue;
            }
            Claim head = lock.head();
            if (lock.isFree() && head != null) {
                open.addFirst(List.of(head).iterator());
            }
            Iterator<Grant> holds = lock.holdIterator();
            while (holds.hasNext() && search.step()) {
                Grant hold = holds.next();
                if (isHold.test(hold)) {
                    return true;
                }
                follow(hold);
            }
        }
        return false;
    }

    private void follow(Grant hold) {
        if (hold.isReservation()) {
            return;
        }
        Claim own = sessions.blocked().waitOfHolder(hold);
        if (own != null) {
            open.addFirst(List.of(own).iterator());
        }
        Claim claim = hold.claim();
        long known = foundAfter.getOrDefault(claim.session(), Long.MAX_VALUE);
        Session session = sessions.get(claim.session());
        long after = session.blockedAfter(claim);
        if (!isExact && after < known) {
            foundAfter.put(claim.session(), after);
            open.add(session.waitsBetween(after, known).iterator());
        }
    }
}
