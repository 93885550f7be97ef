package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;

/**
 * Applies the commands that <i>detach</i> a hold from its session, leaving a reservation, and that
 * <i>take up</i> a reservation, making it a session's hold again. Owned by the state machine.
 */
final class ReservationCommands {
    private final Locks locks;
    private final Quotas quotas;
    private final Claims claims;
    private final Rules rules;

    ReservationCommands(Locks locks, Quotas quotas, Claims claims, Rules rules) {
        this.locks = locks;
        this.quotas = quotas;
        this.claims = claims;
        this.rules = rules;
    }

    Outcome detach(Session session, Request.DetachHold detach) {
        long clockMillis = claims.clockMillis();
        long reservedMillis = detach.reservedMillis();
        if (reservedMillis == 0
                || !RequestBounds.isDuration(reservedMillis)
                || detach.secret() == 0) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        Grant hold =
                locks.findHold(
                        detach.name(), new Owner(session.id(), detach.owner()), detach.token());
        if (hold == null
                || hold.isExpired(clockMillis)
                || session.recalls().forcedRecall(hold.claim().number()) != null) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        if (!RequestBounds.canBeReserved(hold.claim().lock())) {
            return new Outcome.Refused(ErrorCode.WRONG_KIND);
        }
        long untilMillis = Math.max(hold.minEndMillis(), clockMillis + reservedMillis);
        claims.reports().ended(hold, HoldRecord.Outcome.DETACHED);
        claims.recordLease(reservedMillis);
        session.removeHold(hold.claim());
        locks.replace(
                hold,
                hold.toReservation(untilMillis, detach.secret(), claims.chargedClient(session)));
        return new Outcome.Granted(hold.token(), untilMillis);
    }

    Outcome takeUp(LogPosition position, Session session, Request.TakeUp takeUp) {
        LockRequest request = takeUp.lock();
        if (!RequestBounds.isValidRequest(request)
                || !RequestBounds.canBeReserved(request)
                || takeUp.secret() == 0) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        Claim claim = new Claim(session.id(), takeUp.number(), locks.withCanonicalName(request));
        // A reservation has no session, and its secret serves as the owner number.
        Owner reservationOwner = new Owner(Claim.NO_SESSION, takeUp.secret());
        Grant reservation = locks.findHold(request.name(), reservationOwner, reservedToken(takeUp));
        if (reservation == null || reservation.isExpired(claims.clockMillis())) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        if (locks.get(request.name()).isAwaitedBy(claim.owner())) {
            return new Outcome.Refused(ErrorCode.ALREADY_HELD);
        }
        // A client's own reservation counts against its quota already.
        String client = reservation.toEntry().client();
        boolean isOwnReservation = !client.isEmpty() && client.equals(session.usage().name());
        Outcome quotaRefusal = isOwnReservation ? null : quotas.refusalForLocks(session, claim);
        if (quotaRefusal != null) {
            return quotaRefusal;
        }
        claims.reports().ended(reservation, HoldRecord.Outcome.TAKEN_UP);
        // Since format 6, the new hold remembers the reservation that it replaces.
        Grant grant = claims.grant(position, claim);
        locks.replace(
                reservation, rules.isLegacy() ? grant : grant.withReplacedReservation(reservation));
        session.addHold(claim);
        return new Outcome.Granted(grant.token(), grant.deadlineMillis());
    }

    /**
     * Returns the token under which to look up the reservation. This is normally the token in the
     * request, but restoring a backup gives each reservation a new token that the client does not
     * know.
     */
    private long reservedToken(Request.TakeUp takeUp) {
        Grant hold = locks.oldestGrant(takeUp.lock().name());
        boolean isRestored =
                hold != null
                        && !rules.isLegacy()
                        && claims.isFromEarlierEpoch(takeUp.token())
                        && claims.isFromEarlierEpoch(hold.token());
        return hold != null && isRestored ? hold.token() : takeUp.token();
    }
}
