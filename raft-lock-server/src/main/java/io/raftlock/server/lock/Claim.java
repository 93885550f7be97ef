package io.raftlock.server.lock;

import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.SessionId;

import java.util.Comparator;
import java.util.List;

/**
 * An acquire request that is either waiting for its lock or holding it.
 *
 * @param number the acquire's request number within its session
 * @param lock the request: which locks to acquire, in which mode and for which owner
 * @param extras additional acquire options, which are not part of a {@link LockRequest}
 */
public record Claim(SessionId session, long number, LockRequest lock, ExtraTerms extras) {

    /** The placeholder session id of reservations, which are holds without a session. */
    static final SessionId NO_SESSION = new SessionId(0);

    public static final Comparator<Claim> ORDER =
            Comparator.comparing(Claim::session).thenComparingLong(Claim::number);

    public Claim(SessionId session, long number, LockRequest lock) {
        this(session, number, lock, ExtraTerms.NONE);
    }

    /**
     * Returns the claim of a reservation.
     *
     * @param secret the secret that a client must present to turn the reservation into its own
     *     hold; 0 if no client may do so
     */
    static Claim reservation(LockRequest request, long secret) {
        return new Claim(
                NO_SESSION,
                0,
                new LockRequest(
                        request.name(), secret, request.maxHoldMillis(), request.metadata()));
    }

    /**
     * Returns the claim of a Redis key. A key is a reservation without a secret, and its metadata
     * labels it in listings.
     */
    static Claim key(LockName name) {
        return new Claim(NO_SESSION, 0, new LockRequest(name, 0, 0, "Redis key"));
    }

    /** Whether this is a reservation: a hold without a session. */
    boolean isReservation() {
        return session.equals(NO_SESSION);
    }

    /** Returns the name of the claim's first lock. */
    public LockName name() {
        return lock.name();
    }

    /** Returns the names of all the claim's locks. */
    List<LockName> names() {
        return lock.names();
    }

    /** Whether this is a lock set: a request for several locks that are granted together. */
    boolean isLockSet() {
        return lock.isSet();
    }

    /** Returns the request numbers of the cached holds that the owner is using while it waits. */
    List<Long> cachedHoldsInUse() {
        return lock.terms().inUse();
    }

    int lockCount() {
        return 1 + lock.terms().others().size();
    }

    /** Whether this claim declares that its owner is using the given cached hold while waiting. */
    boolean uses(Claim hold) {
        return session.equals(hold.session) && cachedHoldsInUse().contains(hold.number);
    }

    /**
     * Whether this claim comes from the hold's owner or, for a cached hold, from the owner that is
     * currently using the lock.
     */
    boolean isFromHolderOf(Grant hold) {
        return hold.mayBeUsedByOtherOwner()
                ? uses(hold.claim())
                : owner().equals(hold.claim().owner());
    }

    /**
     * Whether this claim acts for a queue of callers inside one client. Those callers hand the lock
     * to one another locally.
     */
    boolean isProxy() {
        return extras.get(ExtraTerm.HAND_OFF) != 0;
    }

    /**
     * Returns the request number of the enclosing hold, or 0 if there is none. The enclosing hold
     * is the newest one that the client's thread had when it made this request; see {@link
     * ExtraTerm#NESTED_IN}.
     */
    long nestedIn() {
        return extras.get(ExtraTerm.NESTED_IN);
    }

    /** Whether the claim takes part in early hand-over; see {@link Tickets}. */
    boolean isMarked() {
        return extras.earlyHandOver() != 0;
    }

    /** Returns the token that was set aside when this marked claim was queued, or 0. */
    public long ticket() {
        return extras.earlyHandOver() > ExtraTerms.NO_TICKET ? extras.earlyHandOver() : 0;
    }

    Claim withTicket(long ticket) {
        return new Claim(session, number, lock, extras.with(ExtraTerm.EARLY_HAND_OVER, ticket));
    }

    int permits() {
        return lock.mode().permits();
    }

    /** Whether the claim waits without a timeout. */
    boolean isUntimed() {
        return lock.terms().isUntimed();
    }

    Owner owner() {
        return new Owner(session, lock.owner());
    }
}
