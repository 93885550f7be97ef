package io.raftlock.server.lock;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;

import java.util.ArrayList;
import java.util.List;

/** Grants claims and ends them, so that locks and sessions agree. Owned by the state machine. */
final class Claims {
    private final Sessions sessions;
    private final Locks locks;
    private final Recalls recalls;

    /** Added to every token. */
    private final long epochBase;

    private long clockMillis;
    private int format;
    private List<Notice> notices = List.of();
    private List<Long> heldMillis = List.of();

    Claims(Sessions sessions, Locks locks, Recalls recalls, long epochBase) {
        this.sessions = sessions;
        this.locks = locks;
        this.recalls = recalls;
        this.epochBase = epochBase;
    }

    /**
     * Prepares for the next command.
     *
     * @param clockMillis the cluster clock
     * @param format that all members can read
     * @param effect of the entry, which the command adds to
     */
    void begin(long clockMillis, int format, Applied effect) {
        this.clockMillis = clockMillis;
        this.format = format;
        notices = effect.notices();
        heldMillis = effect.heldMillis();
    }

    /** Ends all holds and waits of sessions that end together. */
    void endAll(LogPosition at, List<Session> ended) {
        // Waits end first, or a lock could pass to a claim that ends too. The next hold would have
        // the same token.
        List<LockName> awaited = new ArrayList<>();
        ended.forEach(session -> endWaits(session, awaited));
        ended.forEach(session -> endHolds(at, session));
        awaited.forEach(name -> admitWaiters(at, name));
    }

    private void endWaits(Session session, List<LockName> awaited) {
        for (Claim claim : session.claims()) {
            if (!locks.isHeldBy(claim)) {
                stopWaiting(session, claim);
                awaited.addAll(claim.names());
            }
        }
    }

    private void endHolds(LogPosition at, Session session) {
        for (Claim claim : session.claims()) {
            endHold(at, session, claim);
        }
    }

    /**
     * Ends all waits for locks that their users may no longer acquire, and recalls those that they
     * cache.
     */
    void denyWaits(LogPosition at, Access access) {
        List<LockName> awaited = new ArrayList<>();
        for (Session session : sessions.all()) {
            for (Claim claim : session.claims()) {
                if (access.mayAcquire(session, claim.names())) {
                    continue;
                }
                if (locks.isHeldBy(claim)) {
                    recalls.recall(claim.lock(), notices);
                } else {
                    stopWaiting(session, claim);
                    session.requests()
                            .update(claim.number(), new Outcome.Refused(ErrorCode.DENIED));
                    awaited.addAll(claim.names());
                }
            }
        }
        awaited.forEach(name -> admitWaiters(at, name));
    }

    Outcome expireHold(LogPosition at, Command.ExpireHold expire) {
        Lock lock = locks.find(expire.name());
        List<Grant> expired =
                lock == null
                        ? List.of()
                        : lock.grants().stream()
                                .filter(hold -> hold.token() == expire.token())
                                .filter(hold -> hold.isExpired(clockMillis))
                                .toList();
        if (expired.isEmpty()) {
            return new Outcome.Overtaken();
        }
        for (Grant hold : expired) {
            Claim claim = hold.claim();
            if (claim.isReservation()) {
                locks.passOn(claim, next -> grantWaiter(at, next));
                continue;
            }
            expire(at, sessions.get(claim.session()), hold);
        }
        return new Outcome.Done();
    }

    private void expire(LogPosition at, Session session, Grant hold) {
        long number = hold.claim().number();
        Recall forced = session.recalls().forced(number);
        if (forced != null) {
            session.recalls().put(new Recall(number, hold.token(), forced.graceEndMillis(), true));
            // A late retry must not be granted what the next owner has.
            session.requests().update(number, new Outcome.Refused(ErrorCode.CANCELLED));
            // Before the next grant: a client of version 1 has not heard the recall.
            notices.add(new Notice.HoldEnded(session.id(), number, hold.token(), EndReason.FORCED));
        }
        // An extension may have set an end before that of the shortest hold.
        endHold(at, session, hold.claim());
        if (forced == null) {
            notices.add(
                    new Notice.HoldEnded(
                            session.id(), number, hold.token(), EndReason.MAX_HOLD_REACHED));
        }
    }

    /** After a wait has ended, those behind it may fit. */
    void admitWaiters(LogPosition at, LockName name) {
        locks.admit(name, next -> grantWaiter(at, next));
    }

    void stopWaiting(Session session, Claim claim) {
        locks.dequeue(claim);
        session.waitEnded(claim);
        session.remove(claim);
    }

    /** Ends a hold that was wanted. The lock may have to stay taken for a while. */
    void endHold(LogPosition at, Session session, Claim claim) {
        Grant hold = locks.grantOf(claim);
        Grant rest = hold == null ? null : hold.withoutSession(clockMillis);
        if (hold != null && hold.sinceMillis() != 0 && hold.spare().isEmpty()) {
            heldMillis.add(clockMillis - hold.sinceMillis());
        }
        if (hold != null && rest != null && session.recalls().forced(claim.number()) == null) {
            session.remove(claim);
            locks.replace(hold, rest);
        } else {
            stopHolding(at, session, claim);
        }
    }

    void stopHolding(LogPosition at, Session session, Claim claim) {
        session.remove(claim);
        locks.passOn(claim, next -> grantWaiter(at, next));
    }

    private Grant grantWaiter(LogPosition at, Claim next) {
        Grant grant = grant(at, next);
        Outcome.Granted granted = new Outcome.Granted(grant.token(), grant.deadlineMillis());
        Session session = sessions.get(next.session());
        session.waitEnded(next);
        // A retry must learn of the grant, not that the request was queued.
        session.requests().update(next.number(), granted);
        notices.add(
                new Notice.WaiterGranted(
                        next.session(), next.number(), grant.token(), grant.deadlineMillis()));
        return grant;
    }

    Grant grant(LogPosition at, Claim claim) {
        long deadlineMillis =
                claim.lock().maxHoldMillis() == 0 ? 0 : clockMillis + claim.lock().maxHoldMillis();
        // Older snapshots have no place for it, and all nodes must agree.
        long sinceMillis = format >= Snapshot.KINDS_FORMAT ? clockMillis : 0;
        recalls.offerTokens(claim);
        return new Grant(claim, epochBase + at.value(), sinceMillis, deadlineMillis);
    }
}
