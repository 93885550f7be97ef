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
 * One breadth-first walk over what a claim waits for: from a wait to the holds of its locks, or to
 * the set that keeps a free lock, and from a hold to the waits that may keep it from ending.
 *
 * <p>A program can keep a grant while it asks for another, and the cluster cannot tell. The {@link
 * Scope} says which waits count. Nothing may change while a walk is under way.
 */
final class WaitWalk {
    /** Which requests are taken to keep a hold from ending. */
    enum Scope {
        /** The untimed wait of its owner. */
        OWNER,
        /** Those of its owner, and those that are nested in it. */
        CALLER,
        /** Those of its owner, and all later ones of its session. */
        SESSION,
        /** The same, and for a key, all that its user makes through the Redis port. */
        CLIENT
    }

    private final Sessions sessions;
    private final Locks locks;
    private final WorkBudget.Search search;
    private final Scope scope;
    private final ArrayDeque<Iterator<Claim>> open = new ArrayDeque<>();
    private final Set<LockName> seenLocks = new LinkedHashSet<>();
    private final Set<String> seenKeyOwners = new LinkedHashSet<>();
    private final ArrayDeque<String> unfollowedKeyOwners = new ArrayDeque<>();
    private final TreeSet<Claim> seenWaits = new TreeSet<>(Claim.ORDER);

    /** For each session, the request number after which all waits have been found. */
    private final LinkedHashMap<SessionId, Long> foundAfter = new LinkedHashMap<>();

    WaitWalk(Sessions sessions, Locks locks, WorkBudget.Search search, Scope scope) {
        this.sessions = sessions;
        this.locks = locks;
        this.search = search;
        this.scope = scope;
    }

    /** Whether the set waits for a hold that the request may keep from ending. */
    boolean waitsFor(Claim set, Claim request) {
        return finds(set, wait -> false, hold -> mayKeep(request, hold));
    }

    private boolean mayKeep(Claim request, Grant hold) {
        Session session = sessions.get(request.session());
        if (!hold.claim().session().equals(session.id())) {
            return scope == Scope.CLIENT
                    && session.isOfRedisPort()
                    && session.usage().name().equals(hold.keyOwner());
        }
        return request.isOfHolder(hold)
                || switch (scope) {
                    case OWNER -> false;
                    case CALLER -> session.isNested(request, hold, search);
                    case SESSION, CLIENT -> session.blockedAfter(hold.claim()) < request.number();
                };
    }

    /** Walks until a wait or a hold is the one that is looked for, and returns whether one was. */
    boolean finds(Claim from, Predicate<Claim> isWait, Predicate<Grant> isHold) {
        open.add(List.of(from).iterator());
        while (!(open.isEmpty() && unfollowedKeyOwners.isEmpty()) && search.step()) {
            if (open.isEmpty()) {
                followKeyOwner();
                continue;
            }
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
            followKey(hold.keyOwner());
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
        if (scope == Scope.CALLER) {
            // Lazily, so that a crowd in the session does not use up the steps for the set's other
            // locks.
            open.add(
                    lazily(session.waitsBetween(after, Long.MAX_VALUE))
                            .filter(wait -> mayKeep(wait, hold))
                            .iterator());
        } else if (scope != Scope.OWNER && after < known) {
            foundAfter.put(claim.session(), after);
            open.add(session.waitsBetween(after, known).iterator());
        }
    }

    private void followKey(@Nullable String owner) {
        if (scope == Scope.CLIENT && owner != null && seenKeyOwners.add(owner)) {
            unfollowedKeyOwners.add(owner);
        }
    }

    /**
     * Adds the waits of the next user whose key was met. They come last, as it may have many
     * sessions.
     */
    private void followKeyOwner() {
        lazily(sessions.ofRedisUser(unfollowedKeyOwners.remove()))
                .forEach(session -> open.add(session.waitsBetween(0, Long.MAX_VALUE).iterator()));
    }

    /**
     * Takes a step for each element. A stream of the collection itself might count them all first.
     */
    private <T> Stream<T> lazily(Collection<T> all) {
        return StreamSupport.stream(
                        Spliterators.spliteratorUnknownSize(all.iterator(), Spliterator.ORDERED),
                        false)
                .takeWhile(each -> search.step());
    }
}
