package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A single breadth-first traversal of a claim's wait-for graph. Edges lead from a wait to the holds
 * of its locks, or, if a lock is free, to the lock set that heads its queue. Edges also lead from a
 * hold to the waits that may delay its release.
 *
 * <p>The cluster cannot always tell which waits delay a release, because an application can hold a
 * lock as one {@link Owner} while it requests another lock as a different one. The {@link Scope}
 * determines what is assumed. The state must not change during a traversal.
 */
final class WaitWalk {
    /** Which requests are assumed to delay the release of a hold. */
    enum Scope {
        /** The wait of the hold's owner, if that wait has no timeout. */
        OWNER,
        /** The owner's requests, and those {@linkplain Claim#nestedIn nested} in the hold. */
        CALLER,
        /** The owner's requests, and all later requests of the same session. */
        SESSION,
        /**
         * The same requests as {@link #SESSION}. If the hold is a Redis key, which has no session,
         * all requests that the key's creator makes through the Redis port.
         */
        CLIENT
    }

    private final Sessions sessions;
    private final Locks locks;
    private final WorkBudget.Search search;
    private final Scope scope;
    private final ArrayDeque<Iterator<Claim>> frontier = new ArrayDeque<>();
    private final Set<LockName> visitedLocks = new LinkedHashSet<>();
    private final Set<String> visitedKeyCreators = new LinkedHashSet<>();
    private final ArrayDeque<String> unfollowedKeyCreators = new ArrayDeque<>();
    private final TreeSet<Claim> visitedWaits = new TreeSet<>(Claim.ORDER);

    /**
     * For each session, the request number after which all waits have been added to the frontier.
     */
    private final LinkedHashMap<SessionId, Long> frontierLowerBounds = new LinkedHashMap<>();

    WaitWalk(Sessions sessions, Locks locks, WorkBudget.Search search, Scope scope) {
        this.sessions = sessions;
        this.locks = locks;
        this.search = search;
        this.scope = scope;
    }

    /**
     * Whether the lock set waits, directly or indirectly, for a hold that might not be released
     * until the request is granted.
     */
    boolean waitsFor(Claim set, Claim request) {
        return anyMatch(set, wait -> false, hold -> mayDelayRelease(request, hold));
    }

    private boolean mayDelayRelease(Claim request, Grant hold) {
        Session session = sessions.get(request.session());
        if (!hold.claim().session().equals(session.id())) {
            return scope == Scope.CLIENT
                    && session.isRedisSession()
                    && session.usage().name().equals(hold.keyCreator());
        }
        return request.isFromHolderOf(hold)
                || switch (scope) {
                    case OWNER -> false;
                    case CALLER -> session.isNested(request, hold, search);
                    case SESSION, CLIENT ->
                            session.lowerBoundOfDelayingWaits(hold.claim()) < request.number();
                };
    }

    /** Returns whether any reachable wait or hold matches, stopping at the first match. */
    boolean anyMatch(Claim start, Predicate<Claim> waitMatcher, Predicate<Grant> holdMatcher) {
        frontier.add(List.of(start).iterator());
        while (!(frontier.isEmpty() && unfollowedKeyCreators.isEmpty()) && search.step()) {
            if (frontier.isEmpty()) {
                followKeyCreator();
                continue;
            }
            if (!frontier.element().hasNext()) {
                frontier.remove();
                continue;
            }
            Claim wait = frontier.element().next();
            if (visitedWaits.add(wait)
                    && (waitMatcher.test(wait) || anyHoldMatches(wait, holdMatcher))) {
                return true;
            }
        }
        return false;
    }

    private boolean anyHoldMatches(Claim wait, Predicate<Grant> holdMatcher) {
        for (LockName name : wait.names()) {
            Lock lock = search.step() && visitedLocks.add(name) ? locks.find(name) : null;
            if (lock == null || lock.kind() == LockMode.Kind.LATCH) {
                continue;
            }
            Claim head = lock.head();
            if (lock.isFree() && head != null) {
                frontier.addFirst(List.of(head).iterator());
            }
            Iterator<Grant> holds = lock.holdIterator();
            while (holds.hasNext() && search.step()) {
                Grant hold = holds.next();
                if (holdMatcher.test(hold)) {
                    return true;
                }
                follow(hold);
            }
        }
        return false;
    }

    private void follow(Grant hold) {
        if (hold.isReservation()) {
            enqueueKeyCreator(hold.keyCreator());
            return;
        }
        Claim holderWait = sessions.blockedOwners().waitOfHolder(hold);
        if (holderWait != null) {
            frontier.addFirst(List.of(holderWait).iterator());
        }
        Claim claim = hold.claim();
        long previousLowerBound = frontierLowerBounds.getOrDefault(claim.session(), Long.MAX_VALUE);
        Session session = sessions.get(claim.session());
        long lowerBound = session.lowerBoundOfDelayingWaits(claim);
        if (scope == Scope.CALLER) {
            // Filter lazily, so that a session with many waits does not use up the steps needed for
            // the set's other locks.
            frontier.add(
                    meteredStream(session.waitsBetween(lowerBound, Long.MAX_VALUE))
                            .filter(wait -> mayDelayRelease(wait, hold))
                            .iterator());
        } else if (scope != Scope.OWNER && lowerBound < previousLowerBound) {
            frontierLowerBounds.put(claim.session(), lowerBound);
            frontier.add(session.waitsBetween(lowerBound, previousLowerBound).iterator());
        }
    }

    private void enqueueKeyCreator(@Nullable String creator) {
        if (scope == Scope.CLIENT && creator != null && visitedKeyCreators.add(creator)) {
            unfollowedKeyCreators.add(creator);
        }
    }

    /**
     * Adds to the frontier the waits of the next user who created a visited Redis key. These waits
     * are followed last, as a user may have many sessions.
     */
    private void followKeyCreator() {
        meteredStream(sessions.ofRedisUser(unfollowedKeyCreators.remove()))
                .forEach(
                        session ->
                                frontier.add(session.waitsBetween(0, Long.MAX_VALUE).iterator()));
    }

    /**
     * Streams the elements, charging one search step for each. Avoids {@link Collection#stream},
     * which might traverse the whole collection to compute its size.
     */
    private <T> Stream<T> meteredStream(Collection<T> elements) {
        return StreamSupport.stream(
                        Spliterators.spliteratorUnknownSize(
                                elements.iterator(), Spliterator.ORDERED),
                        false)
                .takeWhile(each -> search.step());
    }
}
