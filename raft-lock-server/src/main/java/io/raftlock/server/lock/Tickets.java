package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/**
 * Tells the leader which grants every later leader must repeat, so that it can announce them before
 * they are committed. Valid only during a read of the state.
 *
 * <p>A {@linkplain Claim#isMarked marked} wait gets a <i>ticket</i>. Nothing can get ahead of it,
 * and only its own client or the end of its session can remove it. Its token is its ticket, or one
 * more than the lock's <i>floor</i> if that is higher. The floor is the highest token issued for
 * the lock, including spare and cancelled ones. Releases raise it only up to the tickets ahead, so
 * the token of a waiter above the floor does not depend on when or in which order they are
 * committed.
 */
public final class Tickets {
    private final Sessions sessions;
    private final Locks locks;
    private final Access access;

    Tickets(Sessions sessions, Locks locks, Access access) {
        this.sessions = sessions;
        this.locks = locks;
        this.access = access;
    }

    /** Returns the wait whose ticket the release names, or null. */
    static @Nullable Claim waitReleasedBy(Request.Release release, @Nullable Lock lock) {
        Claim waiter =
                lock == null ? null : lock.waitOf(new Owner(release.session(), release.owner()));
        return waiter != null && waiter.ticket() != 0 && waiter.ticket() == release.token()
                ? waiter
                : null;
    }

    /**
     * Returns the marked claim that the release will end, if its lock has had tickets, or else
     * null.
     */
    public @Nullable Claim releasedBy(Request.Release release) {
        Grant hold = markedHold(release.name());
        boolean isOfHold =
                hold != null
                        && hold.token() == release.token()
                        && hold.claim()
                                .owner()
                                .equals(new Owner(release.session(), release.owner()));
        return hold != null && isOfHold
                ? hold.claim()
                : waitReleasedBy(release, locks.find(release.name()));
    }

    /**
     * Returns the lock's hold if another caller may have got the lock early from it, or else null.
     */
    public @Nullable Grant markedHold(LockName name) {
        Lock lock = locks.find(name);
        Grant hold = lock == null || lock.floor() == 0 ? null : lock.oldestGrant();
        return hold != null && hold.claim().isMarked() ? hold : null;
    }

    /**
     * Returns the waiter that is certain to get the lock with its ticket, or null if there is none.
     *
     * @param isReleased whether the claim's client has sent its release
     */
    public @Nullable Claim nextHolder(LockName name, Predicate<Claim> isReleased) {
        Grant hold = markedHold(name);
        if (hold == null || !isReleased.test(hold.claim())) {
            return null;
        }
        Lock lock = locks.get(name);
        Claim next =
                lock.firstWaiterExcept(
                        waiter -> waiter.ticket() > lock.floor() && isReleased.test(waiter));
        return next != null && next.ticket() > lock.floor() && !isDenied(next) && !isEnding(next)
                ? next
                : null;
    }

    /**
     * Whether the acquire waits with a ticket, although its user has lost the right to the lock.
     */
    public boolean isDenied(SessionId id, long number) {
        Session session = access.isOn() ? sessions.find(id) : null;
        Claim waiter = session != null && session.isWaiting(number) ? session.claim(number) : null;
        return waiter != null && waiter.ticket() != 0 && isDenied(waiter);
    }

    private boolean isEnding(Claim waiter) {
        return sessions.hasEndings() && sessions.get(waiter.session()).isEnding();
    }

    private boolean isDenied(Claim waiter) {
        return access.isOn() && !access.mayAcquire(sessions.get(waiter.session()), waiter.names());
    }
}
