package io.raftlock.server.lock;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Grants and ends {@linkplain Claim claims}, keeping the lock table and the sessions consistent
 * with each other. Owned by the state machine.
 */
final class Claims {
    private final Sessions sessions;
    private final Locks locks;
    private final Recalls recalls;
    private final WorkBudget budget;
    private final Rules rules;
    private final Epoch epoch;
    private final SetRounds rounds;
    private final HoldReports reports;

    private long clockMillis;
    private List<Notice> notices = List.of();
    private List<Long> heldMillis = List.of();

    Claims(
            Sessions sessions,
            Locks locks,
            Recalls recalls,
            WorkBudget budget,
            Rules rules,
            Epoch epoch,
            HoldReports reports) {
        this.reports = reports;
        this.budget = budget;
        this.rules = rules;
        this.sessions = sessions;
        this.locks = locks;
        this.recalls = recalls;
        this.epoch = epoch;
        rounds = new SetRounds(sessions, locks);
    }

    /**
     * Prepares for the next entry.
     *
     * @param clockMillis the cluster clock
     * @param effect collects the notices and hold durations of the entry
     */
    void begin(long clockMillis, Applied effect) {
        this.clockMillis = clockMillis;
        notices = effect.notices();
        heldMillis = effect.heldMillis();
    }

    long clockMillis() {
        return clockMillis;
    }

    HoldReports reports() {
        return reports;
    }

    /** Returns the token of a grant at the given log position. */
    long tokenAt(LogPosition position) {
        return epoch.numberAt(position);
    }

    /**
     * Returns the client whose quota covers any reservation (sessionless hold) that this session
     * leaves behind; null if the log format is older than version 6.
     */
    @Nullable String chargedClient(Session session) {
        return rules.isLegacy() ? null : session.usage().name();
    }

    /** Ends all holds and waits of sessions that end together. */
    void endAll(LogPosition position, List<Session> endedSessions, HoldRecord.Outcome cause) {
        // End the waits first. Otherwise a lock could be granted to a claim that is about to end,
        // and the next hold would get the same token.
        Set<LockName> awaited = new LinkedHashSet<>();
        endedSessions.forEach(session -> endWaits(session, _ -> true, awaited));
        endedSessions.forEach(session -> endHolds(position, session, cause));
        awaited.forEach(name -> admitWaiters(position, name));
    }

    /** Ends those waits of the sessions whose callers cannot be using the lock yet. */
    void endWaitsWithoutTickets(LogPosition position, List<Session> endingSessions) {
        Set<LockName> awaited = new LinkedHashSet<>();
        endingSessions.forEach(session -> endWaits(session, wait -> wait.ticket() == 0, awaited));
        awaited.forEach(name -> admitWaiters(position, name));
    }

    /** Ends the selected waits, and adds the names of their locks to {@code awaited}. */
    private void endWaits(Session session, Predicate<Claim> isSelected, Set<LockName> awaited) {
        for (Claim claim : session.waits()) {
            if (isSelected.test(claim)) {
                stopWaiting(session, claim);
                awaited.addAll(claim.names());
            }
        }
    }

    private void endHolds(LogPosition position, Session session, HoldRecord.Outcome cause) {
        for (Claim claim : session.holds()) {
            endHold(position, session, claim, cause);
        }
    }

    /**
     * Ends the waits of these sessions for locks that their users may no longer acquire, and
     * recalls any such locks that the sessions have cached.
     */
    void denyWaits(LogPosition position, Access access, Collection<Session> affectedSessions) {
        Set<LockName> awaited = new LinkedHashSet<>();
        Outcome.Refused refusal = new Outcome.Refused(ErrorCode.DENIED);
        for (Session session : affectedSessions) {
            for (Claim claim : session.holds()) {
                if (!access.mayAcquire(session, claim.names())) {
                    recalls.recall(claim.names(), notices);
                }
            }
            for (Claim claim : session.waits()) {
                if (!access.mayAcquire(session, claim.names())) {
                    refuseWaiter(claim, refusal);
                    awaited.addAll(claim.names());
                }
            }
        }
        awaited.forEach(name -> admitWaiters(position, name));
    }

    /**
     * Ends a wait without a grant. This may unblock other waiters: see {@link #admitWaiters}. A
     * wait with a ticket stays until its client cancels it, because its caller may be using the
     * lock.
     */
    void refuseWaiter(Claim claim, Outcome.Refused refusal) {
        Session session = sessions.get(claim.session());
        if (claim.ticket() == 0) {
            stopWaiting(session, claim);
        }
        session.requests().update(claim.number(), refusal);
        if (!rules.isLegacy()) {
            notices.add(new Notice.WaiterRefused(claim.session(), claim.number(), refusal));
        }
    }

    /**
     * Expires as many of the command's holds as the entry's work budget allows. The leader proposes
     * another expiry for any that remain.
     */
    Outcome expireHold(LogPosition position, Command.ExpireHold expire) {
        Lock lock = locks.find(expire.name());
        List<Grant> expiredHolds =
                lock == null
                        ? List.of()
                        : lock.expiredHolds(expire.token(), clockMillis, budget.changesLeft());
        for (Grant hold : expiredHolds) {
            if (budget.tryCharge(hold.claim())) {
                expire(position, hold);
            }
        }
        return expiredHolds.isEmpty() ? new Outcome.Overtaken() : new Outcome.Done();
    }

    /** Expires as many of a lock's overdue holds as the entry's budget allows. */
    void expireOverdue(LogPosition position, LockName name) {
        if (!locks.totals().deadlines().hasOverdue(clockMillis)) {
            return;
        }
        Grant hold = firstExpired(name);
        while (hold != null && budget.tryCharge(hold.claim())) {
            expire(position, hold);
            hold = firstExpired(name);
        }
    }

    private @Nullable Grant firstExpired(LockName name) {
        Lock lock = locks.find(name);
        return lock == null ? null : lock.firstExpired(clockMillis);
    }

    /** Returns the policy that limits how long requests may bypass a waiting lock set. */
    SetRounds rounds() {
        return rounds;
    }

    void endReservation(LogPosition position, Grant reservation, HoldRecord.Outcome cause) {
        reports.ended(reservation, cause);
        releaseAndAdmit(position, reservation.claim());
    }

    /** Ends the hold of a Redis key that is being deleted. */
    void endKey(LogPosition position, Grant key) {
        if (key.sinceMillis() != 0) {
            heldMillis.add(clockMillis - key.sinceMillis());
        }
        endReservation(position, key, HoldRecord.Outcome.RELEASED);
    }

    private void expire(LogPosition position, Grant hold) {
        if (hold.isReservation()) {
            endReservation(position, hold, HoldRecord.Outcome.EXPIRED);
            return;
        }
        Session session = sessions.get(hold.claim().session());
        long number = hold.claim().number();
        Recall forcedRecall = session.recalls().forcedRecall(number);
        if (forcedRecall != null) {
            session.recalls()
                    .put(
                            new Recall(
                                    number,
                                    hold.token(),
                                    forcedRecall.graceEndMillis(),
                                    /* isEnforced= */ true));
            // A late retry must not report a grant once the next owner has the lock.
            session.requests().update(number, new Outcome.Refused(ErrorCode.CANCELLED));
            // Clients of protocol version 1 receive no recalls, so tell the holder that its hold
            // has ended before the lock is granted again.
            notices.add(new Notice.HoldEnded(session.id(), number, hold.token(), EndReason.FORCED));
        }
        // The lock may stay reserved until its minimum hold time ends, because ExtendHold can set
        // a deadline earlier than that.
        endHold(position, session, hold.claim(), HoldRecord.Outcome.TIME_LIMIT);
        if (forcedRecall == null) {
            notices.add(
                    new Notice.HoldEnded(
                            session.id(), number, hold.token(), EndReason.MAX_HOLD_REACHED));
        }
    }

    /**
     * Grants the lock to the waiters for which enough permits are free, as far as the entry's
     * budget allows.
     */
    void admitWaiters(LogPosition position, LockName name) {
        locks.admit(name, admissionWithinBudget(position));
    }

    /** Like {@link #admitWaiters}, but ignores the budget. */
    void admitAllWaiters(LogPosition position, LockName name) {
        locks.admit(name, next -> grantInTurn(position, next));
    }

    /** Resumes the grants that exceeded the budget of earlier entries. */
    void admitDeferred(LogPosition position) {
        while (!locks.deferred().isEmpty() && budget.tryCharge(1)) {
            LockName name = locks.deferred().iterator().next();
            locks.deferred().remove(name);
            admitWaiters(position, name);
        }
    }

    private Locks.Admission admissionWithinBudget(LogPosition position) {
        return next -> budget.tryCharge(next) ? grantInTurn(position, next) : null;
    }

    /** Grants a waiter that bypasses the lock sets queued ahead of it. */
    void grantOutOfTurn(LogPosition position, Claim waiter) {
        locks.grantOutOfTurn(grantWaiter(position, waiter, tokenAt(position)));
    }

    void stopWaiting(Session session, Claim claim) {
        locks.dequeue(claim);
        session.removeWait(claim);
    }

    /**
     * Ends a wait whose owner has used the lock early and released it, before the release of an
     * earlier holder has reached the log. This says nothing about the claims ahead, because anybody
     * can guess a ticket.
     */
    void endEarlyHold(LogPosition position, Session session, Claim waiter) {
        reports.ended(grant(waiter, waiter.ticket()), HoldRecord.Outcome.RELEASED);
        stopWaiting(session, waiter);
        session.requests().update(waiter.number(), new Outcome.Granted(waiter.ticket(), 0));
        admitWaiters(position, waiter.name());
    }

    /**
     * Ends a hold whose grant never reached its owner. If the hold replaced a reservation that is
     * still valid, the reservation is restored.
     */
    void cancelHold(LogPosition position, Session session, Grant hold) {
        Claim claim = hold.claim();
        reports.ended(hold, HoldRecord.Outcome.CANCELLED);
        Grant reservation = hold.replacedReservation();
        if (reservation != null
                && !reservation.isExpired(clockMillis)
                && session.recalls().forcedRecall(claim.number()) == null) {
            session.removeHold(claim);
            locks.replace(hold, reservation);
        } else {
            stopHolding(position, session, claim);
        }
    }

    /**
     * Ends a hold that was not cancelled. If its minimum hold time has not elapsed, a reservation
     * keeps the lock unavailable until then, unless the release was forced.
     */
    void endHold(LogPosition position, Session session, Claim claim, HoldRecord.Outcome cause) {
        Grant hold = locks.grantOf(claim);
        if (hold != null) {
            reports.ended(hold, cause);
        }
        Grant reservation =
                hold == null
                        ? null
                        : hold.remainingReservation(clockMillis, chargedClient(session));
        // Skip cached holds (those with spare tokens), whose duration includes idle time.
        if (hold != null && hold.sinceMillis() != 0 && hold.spare().isEmpty()) {
            heldMillis.add(clockMillis - hold.sinceMillis());
        }
        if (hold != null
                && reservation != null
                && session.recalls().forcedRecall(claim.number()) == null) {
            session.removeHold(claim);
            locks.replace(hold, reservation);
        } else {
            stopHolding(position, session, claim);
        }
    }

    private void stopHolding(LogPosition position, Session session, Claim claim) {
        if (claim.lock().mode().equals(LockMode.READ) && !rules.isLegacy()) {
            Claim upgrade = locks.get(claim.name()).upgrade();
            if (upgrade != null && upgrade.owner().equals(claim.owner())) {
                refuseWaiter(
                        upgrade,
                        new Outcome.Refused(
                                ErrorCode.NOT_HOLDER,
                                "the read lock ended while its upgrade waited"));
            }
        }
        session.removeHold(claim);
        releaseAndAdmit(position, claim);
    }

    /** Releases the claim's locks, and grants them to waiters within the entry's budget. */
    private void releaseAndAdmit(LogPosition position, Claim claim) {
        if (rules.bypassesSetsByCaller()) {
            rounds.beforeHoldEnds(claim, clockMillis);
        }
        locks.releaseAndAdmit(claim, admissionWithinBudget(position));
    }

    private Grant grantInTurn(LogPosition position, Claim waiter) {
        long token =
                waiter.ticket() == 0
                        ? tokenAt(position)
                        : Math.max(waiter.ticket(), locks.get(waiter.name()).floor() + 1);
        return grantWaiter(position, waiter, token);
    }

    private Grant grantWaiter(LogPosition position, Claim waiter, long token) {
        Grant grant = grant(waiter, token);
        Outcome.Granted outcome = new Outcome.Granted(grant.token(), grant.deadlineMillis());
        Session session = sessions.get(waiter.session());
        session.removeWait(waiter);
        session.addHold(waiter);
        // A retry must learn of the grant, not that the request was queued.
        session.requests().update(waiter.number(), outcome);
        notices.add(
                new Notice.WaiterGranted(
                        waiter.session(),
                        waiter.number(),
                        token,
                        grant.deadlineMillis(),
                        tokenAt(position)));
        return grant;
    }

    /**
     * Creates and reports a hold for the claim. The caller must add it to the lock table and to the
     * session.
     */
    Grant grant(LogPosition position, Claim claim) {
        return grant(claim, tokenAt(position));
    }

    private Grant grant(Claim claim, long token) {
        long deadlineMillis =
                claim.lock().maxHoldMillis() == 0 ? 0 : clockMillis + claim.lock().maxHoldMillis();
        long sinceMillis = rules.recordsGrantTimes() ? clockMillis : 0;
        recalls.requestSpareTokens(claim);
        reports.granted(claim);
        recordLease(claim.lock().terms().minHoldMillis());
        return new Grant(claim, token, sinceMillis, deadlineMillis);
    }

    /** See {@link Epoch#recordLease}. */
    void recordLease(long millis) {
        epoch.recordLease(millis);
    }

    /** Whether the token is from before the cluster was restored. */
    boolean isFromEarlierEpoch(long token) {
        return epoch.isFromEarlierEpoch(token);
    }
}
