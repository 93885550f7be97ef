package io.raftlock.server.lock;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Carries out the commands that concern locks. Owned by the state machine. */
final class LockCommands {
    private final Sessions sessions;
    private final Locks locks;
    private final Deadlocks deadlocks;
    private final Recalls recalls;
    private final Quotas quotas;

    /** Added to every token. */
    private final long epochBase;

    private long clockMillis;
    private int format;
    private List<Notice> notices = List.of();
    private List<Long> heldMillis = List.of();

    LockCommands(Sessions sessions, Locks locks, Recalls recalls, Quotas quotas, long epochBase) {
        this.recalls = recalls;
        this.quotas = quotas;
        this.sessions = sessions;
        this.locks = locks;
        this.epochBase = epochBase;
        deadlocks = new Deadlocks(locks);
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

    /** Carries out a request that has not been here before. */
    Outcome perform(LogPosition at, Session session, Command.Numbered command) {
        return switch (command.kind()) {
            case ACQUIRE, ACQUIRE_WITH_OPTIONS, ACQUIRE_WITH_CACHING ->
                    acquire(at, session, (Command.Acquire) command);
            case CANCEL_ACQUIRE -> cancelAcquire(at, session, (Command.CancelAcquire) command);
            case RELEASE -> release(at, session, (Command.Release) command);
            case EXTEND_HOLD -> extendHold(session, (Command.ExtendHold) command);
            case DETACH_HOLD -> detachHold(session, (Command.DetachHold) command);
            case TAKE_UP -> takeUp(at, session, (Command.TakeUp) command);
            case RESIZE_SEMAPHORE -> resizeSemaphore(at, (Command.ResizeSemaphore) command);
            case COUNT_DOWN -> countDown(at, (Command.CountDown) command);
            case RENEW_TOKENS -> renewTokens(session, (Command.RenewTokens) command);
            case OPEN_SESSION,
                    FORCE_RELEASE,
                    SET_QUOTA,
                    OPEN_SESSION_OF_USER,
                    CHANGE_USER,
                    CLOSE_SESSION,
                    EXPIRE_SESSION,
                    CHECKPOINT_TTL,
                    RESET_TTL,
                    EXPIRE_HOLD,
                    STAMP,
                    RAISE_FORMAT,
                    SET_MEMBERSHIP,
                    MALFORMED ->
                    throw new IllegalArgumentException("not a request with a number: " + command);
        };
    }

    private Outcome acquire(LogPosition at, Session session, Command.Acquire acquire) {
        if (!RequestBounds.hold(acquire.lock())) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        Claim claim = new Claim(session.id(), acquire.number(), acquire.lock());
        Outcome overQuota = quotas.objectionToLocks(session, claim);
        if (overQuota != null) {
            return overQuota;
        }
        if (locks.isUncontended(claim)) {
            return grantAtOnce(at, session, claim);
        }
        recalls.recall(acquire.lock(), notices);
        ErrorCode objection = locks.objectionTo(claim);
        if (objection == null && acquire.lock().mode().kind() == LockMode.Kind.LATCH) {
            objection = objectionToLatch(claim.name(), acquire.lock().mode().limit());
        }
        if (objection != null) {
            return new Outcome.Refused(objection);
        }
        if (!locks.admits(claim)) {
            return waitFor(session, claim, acquire.queue());
        }
        return grantAtOnce(at, session, claim);
    }

    private Outcome grantAtOnce(LogPosition at, Session session, Claim claim) {
        Grant grant = grant(at, claim);
        locks.add(grant);
        session.add(claim);
        return new Outcome.Granted(grant.token(), grant.deadlineMillis());
    }

    private Outcome waitFor(Session session, Claim claim, boolean queue) {
        if (!queue) {
            return new Outcome.Refused(ErrorCode.NOT_AVAILABLE);
        }
        if (locks.isFull(claim)) {
            return new Outcome.Refused(ErrorCode.QUEUE_FULL);
        }
        Outcome overQuota = quotas.objectionToWait(session, claim);
        if (overQuota != null) {
            return overQuota;
        }
        AcquireTerms terms = claim.lock().terms();
        if (terms.isUntimed()
                && (!terms.inUse().isEmpty() || session.mayHaveClaims(claim.lock().owner()))) {
            List<Deadlocks.Link> cycle = deadlocks.closedBy(claim);
            if (!cycle.isEmpty()) {
                return new Outcome.Refused(
                        ErrorCode.DEADLOCK, DeadlockText.of(cycle, sessions::client));
            }
        }
        session.add(claim);
        session.waitBegan(claim);
        return new Outcome.Queued(locks.enqueue(claim));
    }

    private Outcome cancelAcquire(LogPosition at, Session session, Command.CancelAcquire cancel) {
        Outcome.Refused cancelled = new Outcome.Refused(ErrorCode.CANCELLED);
        Claim claim = session.claim(cancel.acquireNumber());
        if (claim == null) {
            // If the acquire has yet to arrive, it will find this answer and take nothing.
            if (session.requests().answerTo(cancel.acquireNumber()) == null) {
                session.requests().put(cancel.acquireNumber(), cancelled);
            }
            return new Outcome.Cancelled();
        }
        if (locks.isHeldBy(claim)) {
            stopHolding(at, session, claim);
        } else {
            stopWaiting(session, claim);
            claim.names().forEach(name -> admitWaiters(at, name));
        }
        session.requests().update(claim.number(), cancelled);
        return new Outcome.Cancelled();
    }

    private Outcome release(LogPosition at, Session session, Command.Release release) {
        Grant hold = find(release.name(), session, release.owner(), release.token());
        if (hold == null) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        endHold(at, session, hold.claim());
        return new Outcome.Released();
    }

    private Outcome renewTokens(Session session, Command.RenewTokens renew) {
        Grant hold = find(renew.name(), session, renew.owner(), renew.token());
        if (hold == null) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        recalls.offerTokens(hold.claim());
        return new Outcome.Granted(hold.token(), hold.deadlineMillis());
    }

    private Outcome extendHold(Session session, Command.ExtendHold extend) {
        if (extend.holdMillis() <= 0 || extend.holdMillis() > ProtocolLimits.MAX_HOLD_MILLIS) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        Grant hold = find(extend.name(), session, extend.owner(), extend.token());
        if (hold == null || hold.isExpired(clockMillis)) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        Recall forced = session.recalls().forced(hold.claim().number());
        // A cached hold can outlast its forced end.
        long latestMillis =
                forced == null ? Long.MAX_VALUE : Math.max(clockMillis, forced.deadlineMillis());
        Grant extended = hold.until(Math.min(latestMillis, clockMillis + extend.holdMillis()));
        locks.replace(hold, extended);
        return new Outcome.Granted(extended.token(), extended.deadlineMillis());
    }

    private Outcome detachHold(Session session, Command.DetachHold detach) {
        long reservedMillis = detach.reservedMillis();
        if (reservedMillis <= 0
                || reservedMillis > ProtocolLimits.MAX_HOLD_MILLIS
                || detach.secret() == 0) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        Grant hold = find(detach.name(), session, detach.owner(), detach.token());
        if (hold == null
                || hold.isExpired(clockMillis)
                || session.recalls().forced(hold.claim().number()) != null) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        if (!RequestBounds.canBeReserved(hold.claim().lock())) {
            return new Outcome.Refused(ErrorCode.WRONG_KIND);
        }
        long untilMillis = Math.max(hold.minEndMillis(), clockMillis + reservedMillis);
        session.remove(hold.claim());
        locks.replace(hold, hold.reserved(untilMillis, detach.secret()));
        return new Outcome.Granted(hold.token(), untilMillis);
    }

    private Outcome takeUp(LogPosition at, Session session, Command.TakeUp takeUp) {
        LockRequest wanted = takeUp.lock();
        if (!RequestBounds.hold(wanted)
                || !RequestBounds.canBeReserved(wanted)
                || takeUp.secret() == 0) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        Claim claim = new Claim(session.id(), takeUp.number(), wanted);
        Lock lock = locks.find(wanted.name());
        Owner nobody = new Owner(Claim.NOBODY, takeUp.secret());
        Grant reserved = lock == null ? null : lock.grantOf(nobody, takeUp.token());
        if (lock == null
                || reserved == null
                || reserved.token() != takeUp.token()
                || reserved.isExpired(clockMillis)) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        if (lock.isAwaitedBy(claim.owner())) {
            return new Outcome.Refused(ErrorCode.ALREADY_HELD);
        }
        Outcome overQuota = quotas.objectionToLocks(session, claim);
        if (overQuota != null) {
            return overQuota;
        }
        Grant grant = grant(at, claim);
        locks.replace(reserved, grant);
        session.add(claim);
        return new Outcome.Granted(grant.token(), grant.deadlineMillis());
    }

    private Outcome resizeSemaphore(LogPosition at, Command.ResizeSemaphore resize) {
        if (resize.permits() <= 0 || resize.permits() > LockMode.MAX_PERMITS) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        Lock lock = locks.find(resize.name());
        if (lock != null && lock.kind() != LockMode.Kind.SEMAPHORE) {
            return new Outcome.Refused(ErrorCode.WRONG_KIND);
        }
        if (!locks.limits().set(resize.name(), resize.permits())) {
            return new Outcome.Refused(ErrorCode.LIMIT_REACHED);
        }
        locks.resize(resize.name(), resize.permits());
        admitWaiters(at, resize.name());
        return new Outcome.Done();
    }

    private Outcome countDown(LogPosition at, Command.CountDown down) {
        LockName name = down.name();
        int count = down.count();
        if (count <= 0 || count > LockMode.MAX_PERMITS || down.by() < 0) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        Lock awaited = locks.find(name);
        if (awaited != null && awaited.kind() != LockMode.Kind.LATCH) {
            return new Outcome.Refused(ErrorCode.WRONG_KIND);
        }
        ErrorCode objection = objectionToLatch(name, count);
        LatchRecord latch = objection == null ? locks.latches().get(name, count) : null;
        if (latch == null) {
            return new Outcome.Refused(objection == null ? ErrorCode.LIMIT_REACHED : objection);
        }
        int remaining = Math.max(0, latch.remaining() - down.by());
        if (remaining < latch.remaining()) {
            locks.latches().put(new LatchRecord(name, count, remaining));
        }
        if (remaining == 0) {
            locks.resize(name, LockMode.MAX_PERMITS);
            admitWaiters(at, name);
        }
        return new Outcome.Counted(remaining);
    }

    /** Makes the latch if there is none, and returns why it cannot be used, or null. */
    private @Nullable ErrorCode objectionToLatch(LockName name, int count) {
        LatchRecord latch = locks.latches().get(name, count);
        if (latch == null) {
            return ErrorCode.LIMIT_REACHED;
        }
        return latch.count() == count ? null : ErrorCode.WRONG_KIND;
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

    // -- holds and waits

    private @Nullable Grant find(LockName name, Session session, long owner, long token) {
        Lock lock = locks.find(name);
        Grant hold = lock == null ? null : lock.grantOf(new Owner(session.id(), owner), token);
        return hold != null && hold.token() == token ? hold : null;
    }

    /** After a wait has ended, those behind it may fit. */
    private void admitWaiters(LogPosition at, LockName name) {
        locks.admit(name, next -> grantWaiter(at, next));
    }

    private void stopWaiting(Session session, Claim claim) {
        locks.dequeue(claim);
        session.waitEnded(claim);
        session.remove(claim);
    }

    /** Ends a hold that was wanted. The lock may have to stay taken for a while. */
    private void endHold(LogPosition at, Session session, Claim claim) {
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

    private void stopHolding(LogPosition at, Session session, Claim claim) {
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

    private Grant grant(LogPosition at, Claim claim) {
        long deadlineMillis =
                claim.lock().maxHoldMillis() == 0 ? 0 : clockMillis + claim.lock().maxHoldMillis();
        // Older snapshots have no place for it, and all nodes must agree.
        long sinceMillis = format >= Snapshot.KINDS_FORMAT ? clockMillis : 0;
        recalls.offerTokens(claim);
        return new Grant(claim, epochBase + at.value(), sinceMillis, deadlineMillis);
    }
}
