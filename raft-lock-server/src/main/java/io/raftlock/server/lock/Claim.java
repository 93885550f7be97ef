package io.raftlock.server.lock;

import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.SessionId;

import java.util.Comparator;
import java.util.List;

/**
 * An acquire that waits for its lock or holds it.
 *
 * @param number the acquire's request number within its session
 */
public record Claim(SessionId session, long number, LockRequest lock, ExtraTerms extras) {

    /** The session id of reservations. No real session has it. */
    static final SessionId NOBODY = new SessionId(0);

    static final Comparator<Claim> ORDER =
            Comparator.comparing(Claim::session).thenComparingLong(Claim::number);

    public Claim(SessionId session, long number, LockRequest lock) {
        this(session, number, lock, ExtraTerms.NONE);
    }

    /**
     * Returns the claim of a reservation.
     *
     * @param secret the secret that a client must present to take up the reservation; 0 if nobody
     *     can
     */
    static Claim reservation(LockRequest request, long secret) {
        return new Claim(
                NOBODY,
                0,
                new LockRequest(
                        request.name(), secret, request.maxHoldMillis(), request.metadata()));
    }

    /** Returns the claim of a Redis key. Listings show its metadata, and it cannot be taken up. */
    static Claim key(LockName name) {
        return new Claim(NOBODY, 0, new LockRequest(name, 0, 0, "Redis key"));
    }

    /** Whether this is a reservation: a hold without a session. */
    boolean isReservation() {
        return session.equals(NOBODY);
    }

    /** Returns the name of the claim's first lock. */
    public LockName name() {
        return lock.name();
    }

    /** Returns the names of all the claim's locks. */
    List<LockName> names() {
        return lock.names();
    }

    int lockCount() {
        return 1 + lock.terms().others().size();
    }

    /** Whether the owner has declared that it is using this cached hold while it waits. */
    boolean uses(Claim hold) {
        return session.equals(hold.session) && lock.terms().inUse().contains(hold.number);
    }

    /** Whether this claim's owner has the hold, or uses it if it is cached. */
    boolean isFromHolderOf(Grant hold) {
        return hold.hasUnknownUser() ? uses(hold.claim()) : owner().equals(hold.claim().owner());
    }

    /**
     * Whether this claim represents a queue of callers in the client, which hand off the lock
     * locally.
     */
    boolean isProxy() {
        return extras.get(ExtraTerm.HAND_OFF) != 0;
    }

    /**
     * Returns the request number of the caller's enclosing hold, or 0 for none; see {@link
     * ExtraTerm#NESTED_IN}.
     */
    long nestedIn() {
        return extras.get(ExtraTerm.NESTED_IN);
    }

    int permits() {
        return lock.mode().permits();
    }

    boolean isUntimed() {
        return lock.terms().isUntimed();
    }

    Owner owner() {
        return new Owner(session, lock.owner());
    }
}
