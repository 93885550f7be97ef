package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Applies clients' lock requests. Owned by the state machine. */
final class LockCommands {
    private final Locks locks;
    private final Availability availability;
    private final Recalls recalls;
    private final Quotas quotas;
    private final Claims claims;
    private final Waits waits;

    /** Lets a request bypass lock sets that are waiting for a lock that its caller holds. */
    private final SetPassing setPassing;

    private final StoredCommands storedCommands;
    private final ReservationCommands reservations;
    private final KeyCommands keys;
    private final Rules rules;

    private long clockMillis;
    private List<Notice> notices = List.of();

    LockCommands(
            Locks locks,
            Recalls recalls,
            Quotas quotas,
            Claims claims,
            Waits waits,
            SetPassing setPassing,
            Rules rules) {
        this.locks = locks;
        availability = new Availability(locks);
        this.recalls = recalls;
        this.quotas = quotas;
        this.claims = claims;
        this.waits = waits;
        this.setPassing = setPassing;
        this.rules = rules;
        storedCommands = new StoredCommands(locks, quotas, claims, waits, rules);
        reservations = new ReservationCommands(locks, quotas, claims, rules);
        keys = new KeyCommands(locks, quotas, claims, rules);
    }

    /** Returns the handler for commands on Redis keys. */
    KeyCommands keys() {
        return keys;
    }

    /** Returns the handler for commands on latches and resized semaphores. */
    StoredCommands stored() {
        return storedCommands;
    }

    /** Prepares for the next log entry. Its commands append their notices to the given list. */
    void begin(long clockMillis, List<Notice> notices) {
        this.clockMillis = clockMillis;
        this.notices = notices;
    }

    /** Applies a request that is not a duplicate. */
    Outcome perform(LogPosition position, Session session, Command.Numbered command) {
        return switch (command.request()) {
            case Request.Acquire request -> acquire(position, session, request);
            case Request.CancelAcquire request -> cancelAcquire(position, session, request);
            case Request.Release request -> release(position, session, request);
            case Request.ExtendHold request -> extendHold(session, request);
            case Request.DetachHold request -> reservations.detach(session, request);
            // Turns a reservation back into a session's hold.
            case Request.TakeUp request -> reservations.takeUp(position, session, request);
            case Request.RenewTokens request -> renewTokens(position, session, request);
            case Request.ResizeSemaphore request -> {
                endExpired(position, command.used());
                yield storedCommands.resize(position, session, request);
            }
            case Request.CountDown request -> {
                endExpired(position, command.used());
                yield storedCommands.countDown(position, session, request);
            }
            case Request.Delete request -> {
                endExpired(position, command.used());
                yield storedCommands.delete(position, request);
            }
            case Request.Transact request -> {
                KeyTransaction transaction = request.transaction();
                endExpired(position, transaction.keys());
                List<LockName> keysToCreate = transaction.taken();
                recalls.recall(keysToCreate, notices);
                List<LockName> bypassedLocks = new ArrayList<>(0);
                for (LockName name : keysToCreate) {
                    if (setPassing.tryBypass(position, request, name)) {
                        bypassedLocks.add(name);
                    }
                }
                yield keys.transact(position, session, transaction, bypassedLocks);
            }
        };
    }

    /** Deletes what is stored under a name, and revokes a reservation as a forced release does. */
    Outcome forceDelete(LogPosition position, Command.ForceDelete delete, Operator operator) {
        if (!RequestBounds.isGracePeriod(delete.graceMillis())) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        Grant hold = locks.oldestGrant(delete.name());
        if (hold == null || !hold.isReservation()) {
            return storedCommands.forceDelete(position, delete.name());
        }

        boolean hasGrace = delete.graceMillis() != Request.ForceRelease.UNTIL_HEARD;
        if (!hasGrace && rules.protectsReservationsFromDeletion()) {
            return Recalls.RESERVATION_NEEDS_GRACE;
        }
        Outcome _ = storedCommands.forceDelete(position, delete.name());
        if (delete.graceMillis() > 0) {
            recalls.revokeReservation(hold, clockMillis, delete.graceMillis(), operator.reason());
        } else {
            claims.endReservation(position, hold, HoldRecord.Outcome.FORCED);
        }
        return new Outcome.Done();
    }

    /** Removes expired holds, latches and permit counts before a request sees them. */
    private void endExpired(LogPosition position, List<LockName> names) {
        if (!rules.isLegacy()) {
            for (LockName name : names) {
                storedCommands.expire(position, name);
                claims.expireOverdue(position, name);
            }
        }
    }

    private Outcome acquire(LogPosition position, Session session, Request.Acquire acquire) {
        if (!RequestBounds.isValidRequest(acquire.lock())
                || !RequestBounds.areValidExtras(acquire.lock(), acquire.extras())) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        boolean isUncontended = availability.isUncontended(acquire.lock());
        LockRequest lockRequest =
                isUncontended ? acquire.lock() : locks.withCanonicalName(acquire.lock());
        Claim claim = new Claim(session.id(), acquire.number(), lockRequest, acquire.extras());
        endExpired(position, claim.names());
        Outcome quotaRefusal = quotas.refusalForLocks(session, claim);
        if (quotaRefusal != null) {
            return quotaRefusal;
        }
        if (isUncontended) {
            return grantAtOnce(position, session, claim);
        }
        recalls.recall(acquire.lock().names(), notices);
        ErrorCode refusal = availability.refusalFor(claim);
        if (refusal == null && acquire.lock().mode().kind() == LockMode.Kind.LATCH) {
            refusal = storedCommands.refusalForLatch(claim.name(), acquire.lock().mode().limit());
        }
        if (refusal == null && wasOwnerJustGranted(position, claim)) {
            refusal = ErrorCode.ALREADY_HELD;
        }
        if (refusal != null) {
            return new Outcome.Refused(refusal);
        }
        Outcome sizeRefusal = waits.refusalForSize(claim);
        if (sizeRefusal != null) {
            return sizeRefusal;
        }
        if (availability.admits(claim)
                || (!rules.isLegacy() && setPassing.tryBypass(position, claim))) {
            return grantAtOnce(position, session, claim);
        }
        return enqueueOrRefuse(position, session, claim, acquire.queue());
    }

    /**
     * Whether the current command has already granted this lock to the claim's owner. That happens
     * if the command ended an expired hold for which the owner was queued. An owner's read hold and
     * write hold must not share a token, or a release could not tell them apart.
     */
    private boolean wasOwnerJustGranted(LogPosition position, Claim claim) {
        return claim.lock().mode().kind() == LockMode.Kind.READ_WRITE
                && locks.findHold(claim.name(), claim.owner(), claims.tokenAt(position)) != null;
    }

    private Outcome grantAtOnce(LogPosition position, Session session, Claim claim) {
        Grant grant = claims.grant(position, claim);
        locks.add(grant);
        session.addHold(claim);
        return new Outcome.Granted(grant.token(), grant.deadlineMillis());
    }

    private Outcome enqueueOrRefuse(
            LogPosition position, Session session, Claim claim, boolean mayQueue) {
        if (!mayQueue) {
            claims.reports().failed(claim);
            return new Outcome.Refused(ErrorCode.NOT_AVAILABLE);
        }
        if (availability.isFull(claim)) {
            return new Outcome.Refused(ErrorCode.QUEUE_FULL);
        }
        Outcome quotaRefusal = quotas.refusalForWait(session, claim);
        if (quotaRefusal != null) {
            return quotaRefusal;
        }
        Outcome deadlock = waits.refusalForWait(session, claim);
        if (deadlock != null) {
            return deadlock;
        }
        // Shrinking a semaphore can refuse the wait of a permit's holder, so that gets no ticket.
        boolean getsTicket = claim.isMarked() && !session.ownerMayHoldPermits(claim);
        Claim waiter = getsTicket ? claim.withTicket(claims.tokenAt(position)) : claim;
        session.addWait(waiter);
        return new Outcome.Queued(locks.enqueue(waiter));
    }

    private Outcome cancelAcquire(
            LogPosition position, Session session, Request.CancelAcquire cancel) {
        Outcome.Refused cancelled = new Outcome.Refused(ErrorCode.CANCELLED);
        Claim claim = session.claim(cancel.acquireNumber());
        if (claim == null) {
            // If the acquire has yet to arrive, it will get this answer and have no effect.
            if (session.requests().answerTo(cancel.acquireNumber()) == null) {
                session.requests().put(cancel.acquireNumber(), cancelled);
            }
            return new Outcome.Cancelled();
        }
        Grant hold = locks.grantOf(claim);
        if (hold != null) {
            claims.cancelHold(position, session, hold);
        } else {
            claims.reports().failed(claim);
            claims.stopWaiting(session, claim);
            claim.names().forEach(name -> claims.admitWaiters(position, name));
        }
        session.requests().update(claim.number(), cancelled);
        return new Outcome.Cancelled();
    }

    private Outcome release(LogPosition position, Session session, Request.Release release) {
        Grant hold = findHold(release.name(), session, release.owner(), release.token());
        if (hold != null) {
            claims.endHold(position, session, hold.claim(), HoldRecord.Outcome.RELEASED);
            return new Outcome.Released();
        }
        Claim waiter = Tickets.waitReleasedBy(release, locks.find(release.name()));
        if (waiter == null) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        claims.endEarlyHold(position, session, waiter);
        return new Outcome.Released();
    }

    private Outcome renewTokens(LogPosition position, Session session, Request.RenewTokens renew) {
        Grant hold = findHold(renew.name(), session, renew.owner(), renew.token());
        if (hold == null) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        if (hold.claim().ticket() != 0 && !hold.hasDeadline()) {
            // After a long wait, a client of 0.6.0 trades its ticket for a current token.
            long token = claims.tokenAt(position);
            locks.replace(hold, new Grant(hold.claim(), token, hold.sinceMillis(), 0));
            return new Outcome.Granted(token, 0);
        }
        recalls.requestSpareTokens(hold.claim());
        return new Outcome.Granted(hold.token(), hold.deadlineMillis());
    }

    private Outcome extendHold(Session session, Request.ExtendHold extend) {
        if (extend.holdMillis() <= 0 || extend.holdMillis() > ProtocolLimits.MAX_HOLD_MILLIS) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        Grant hold = findHold(extend.name(), session, extend.owner(), extend.token());
        if (hold == null || hold.isExpired(clockMillis)) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        Recall forced = session.recalls().forcedRecall(hold.claim().number());
        // An extension must not postpone a forced release. The forced release's deadline may
        // be in the past, because a cached hold does not expire when that deadline passes.
        long latestMillis =
                forced == null || forced.isDeadlinePending()
                        ? Long.MAX_VALUE
                        : Math.max(clockMillis, forced.deadlineMillis());
        Grant extendedHold =
                hold.withDeadline(Math.min(latestMillis, clockMillis + extend.holdMillis()));
        locks.replace(hold, extendedHold);
        return new Outcome.Granted(extendedHold.token(), extendedHold.deadlineMillis());
    }

    private @Nullable Grant findHold(LockName name, Session session, long owner, long token) {
        return locks.findHold(name, new Owner(session.id(), owner), token);
    }
}
