package io.raftlock.server.lock;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Carries out what clients ask of locks. Owned by the state machine. */
final class LockCommands {
    private final Sessions sessions;
    private final Locks locks;
    private final Deadlocks deadlocks;
    private final Recalls recalls;
    private final Quotas quotas;
    private final Claims claims;

    private long clockMillis;
    private List<Notice> notices = List.of();

    LockCommands(Sessions sessions, Locks locks, Recalls recalls, Quotas quotas, Claims claims) {
        this.recalls = recalls;
        this.quotas = quotas;
        this.sessions = sessions;
        this.locks = locks;
        this.claims = claims;
        deadlocks = new Deadlocks(locks);
    }

    /** Prepares for the next entry, whose commands add to these notices. */
    void begin(long clockMillis, List<Notice> notices) {
        this.clockMillis = clockMillis;
        this.notices = notices;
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
        Grant grant = claims.grant(at, claim);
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
            claims.stopHolding(at, session, claim);
        } else {
            claims.stopWaiting(session, claim);
            claim.names().forEach(name -> claims.admitWaiters(at, name));
        }
        session.requests().update(claim.number(), cancelled);
        return new Outcome.Cancelled();
    }

    private Outcome release(LogPosition at, Session session, Command.Release release) {
        Grant hold = find(release.name(), session, release.owner(), release.token());
        if (hold == null) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        claims.endHold(at, session, hold.claim());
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
        Grant grant = claims.grant(at, claim);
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
        claims.admitWaiters(at, resize.name());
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
            claims.admitWaiters(at, name);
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

    private @Nullable Grant find(LockName name, Session session, long owner, long token) {
        Lock lock = locks.find(name);
        Grant hold = lock == null ? null : lock.grantOf(new Owner(session.id(), owner), token);
        return hold != null && hold.token() == token ? hold : null;
    }
}
