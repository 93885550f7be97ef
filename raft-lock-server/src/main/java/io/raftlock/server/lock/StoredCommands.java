package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;

import org.jspecify.annotations.Nullable;

/**
 * Applies the commands for latches and resized semaphores. Both are <i>stored</i> independently of
 * any session, and are deleted when their lifetime ends. A semaphore's <i>limit</i> is its total
 * number of permits, which a resize stores as a {@link SemaphoreLimit}. Owned by the state machine.
 */
final class StoredCommands {
    private final Locks locks;
    private final Latches latches;
    private final SemaphoreLimits limits;
    private final Quotas quotas;
    private final Claims claims;
    private final Waits waits;
    private final Rules rules;

    StoredCommands(Locks locks, Quotas quotas, Claims claims, Waits waits, Rules rules) {
        this.locks = locks;
        this.quotas = quotas;
        this.claims = claims;
        this.waits = waits;
        this.rules = rules;
        latches = locks.latches();
        limits = locks.limits();
    }

    // -- semaphores

    Outcome resize(LogPosition position, Session session, Request.ResizeSemaphore resize) {
        LockName name = resize.name();
        if (!RequestBounds.isCount(resize.permits())
                || !RequestBounds.isDuration(resize.lifetimeMillis())) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        if (isUsedAsOtherKind(name, LockMode.Kind.SEMAPHORE)
                || (!rules.isLegacy() && latches.has(name))) {
            return new Outcome.Refused(ErrorCode.WRONG_KIND);
        }
        SemaphoreLimit oldLimit = limits.find(name);
        Outcome refusal = oldLimit == null ? refusalForNewLimit(session, name) : null;
        if (refusal != null) {
            return refusal;
        }
        limits.put(
                new SemaphoreLimit(
                        name,
                        resize.permits(),
                        oldLimit == null ? chargedClient(session) : oldLimit.client(),
                        newDeadline(
                                resize.lifetimeMillis(),
                                oldLimit == null ? 0 : oldLimit.deadlineMillis())));
        setPermits(position, name, resize.permits(), false);
        return new Outcome.Done();
    }

    private @Nullable Outcome refusalForNewLimit(Session session, LockName name) {
        if (rules.isLegacy()) {
            return limits.isFull() ? new Outcome.Refused(ErrorCode.LIMIT_REACHED) : null;
        }
        return limits.hasShareFor(chargedClient(session))
                ? quotas.refusalForStored(session, name, Quota.Resource.SEMAPHORES)
                : tableFull("resized semaphores");
    }

    /**
     * Sets the total number of permits of a semaphore that is in use, and grants or refuses the
     * affected waiters.
     *
     * @param isInherited whether the number comes from the semaphore's oldest claim, because a
     *     resize was undone; see {@link LockRecord#inheritedLimit}
     */
    private void setPermits(LogPosition position, LockName name, int permits, boolean isInherited) {
        Lock lock = locks.find(name);
        if (lock == null || lock.kind() != LockMode.Kind.SEMAPHORE) {
            return;
        }
        boolean isSmaller = permits < lock.limit();
        locks.resize(name, permits, isInherited);
        if (!rules.isLegacy()) {
            waits.refuseOversized(name);
        }
        claims.admitWaiters(position, name);
        if (isSmaller && !rules.isLegacy()) {
            waits.refuseDeadlocked(position, name);
        }
    }

    /**
     * Undoes a resize. A semaphore in use reverts to the permit count that its oldest claim
     * declares.
     */
    private void deleteLimit(LogPosition position, LockName name) {
        limits.remove(name);
        Lock lock = locks.find(name);
        if (lock != null) {
            setPermits(position, name, lock.oldestClaim().lock().mode().limit(), true);
        }
    }

    // -- latches

    Outcome countDown(LogPosition position, Session session, Request.CountDown countDown) {
        LockName name = countDown.name();
        if (!RequestBounds.isCount(countDown.count())
                || countDown.by() < 0
                || !RequestBounds.isDuration(countDown.lifetimeMillis())) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        ErrorCode refusal =
                isUsedAsOtherKind(name, LockMode.Kind.LATCH)
                        ? ErrorCode.WRONG_KIND
                        : refusalForLatch(name, countDown.count());
        if (refusal != null) {
            return new Outcome.Refused(refusal);
        }
        LatchRecord oldLatch = latches.find(name);
        int remaining =
                Math.max(
                        0,
                        (oldLatch == null ? countDown.count() : oldLatch.remaining())
                                - countDown.by());
        if (countDown.by() > 0) {
            Outcome capacityRefusal =
                    oldLatch == null ? refusalForNewLatch(session, name, remaining) : null;
            if (capacityRefusal != null) {
                return capacityRefusal;
            }
            store(session, countDown, oldLatch, remaining);
        }
        if (remaining == 0) {
            // A latch opens when its count reaches zero. An open latch is represented as a lock
            // with enough permits for all its waiters.
            locks.resize(name, LockMode.MAX_PERMITS, false);
            claims.admitWaiters(position, name);
        }
        return new Outcome.Counted(remaining);
    }

    private void store(
            Session session,
            Request.CountDown countDown,
            @Nullable LatchRecord oldLatch,
            int remaining) {
        if (oldLatch != null && !oldLatch.isOpen() && remaining == 0 && !rules.isLegacy()) {
            // Reinsert the latch, so that its age for eviction counts from when it opens.
            latches.remove(countDown.name());
        }
        latches.put(
                new LatchRecord(
                        countDown.name(),
                        countDown.count(),
                        remaining,
                        oldLatch == null ? chargedClient(session) : oldLatch.client(),
                        newDeadline(
                                countDown.lifetimeMillis(),
                                oldLatch == null ? 0 : oldLatch.deadlineMillis())));
    }

    /**
     * Returns why a latch with this count cannot be read or awaited, or null if it can. Before
     * format 6, this also stores the latch if it is new.
     */
    @Nullable ErrorCode refusalForLatch(LockName name, int count) {
        if (rules.isLegacy() && !latches.has(name)) {
            if (!latches.makeRoom()) {
                return ErrorCode.LIMIT_REACHED;
            }
            latches.put(new LatchRecord(name, count, count));
        }
        LatchRecord latch = latches.find(name);
        if (latch != null) {
            return latch.count() == count ? null : ErrorCode.WRONG_KIND;
        }
        Lock latchLock = locks.find(name);
        Claim waiter = latchLock == null ? null : latchLock.head();
        return waiter == null || waiter.lock().mode().limit() == count
                ? null
                : ErrorCode.WRONG_KIND;
    }

    /**
     * Returns why the latch cannot be stored, or null if it can. May evict an open latch to make
     * room.
     */
    private @Nullable Outcome refusalForNewLatch(Session session, LockName name, int remaining) {
        Outcome quotaRefusal = quotas.refusalForStored(session, name, Quota.Resource.LATCHES);
        if (quotaRefusal != null) {
            return quotaRefusal;
        }
        boolean isWithinClientShare = remaining == 0 || latches.hasShareFor(chargedClient(session));
        return isWithinClientShare && latches.makeRoom() ? null : tableFull("latches");
    }

    private void deleteLatch(LogPosition position, LockName name) {
        if (latches.isOpen(name)) {
            claims.admitAllWaiters(position, name);
        }
        latches.remove(name);
        Lock latchLock = locks.find(name);
        if (latchLock != null && latchLock.kind() == LockMode.Kind.LATCH) {
            Outcome.Refused refusal =
                    new Outcome.Refused(
                            ErrorCode.CANCELLED,
                            "the latch was deleted, or its lifetime ended, before it opened");
            latchLock.waiters().forEach(waiter -> claims.refuseWaiter(waiter, refusal));
            locks.resize(name, 0, false);
            claims.admitWaiters(position, name);
        }
    }

    // -- deletion and expiry

    Outcome delete(LogPosition position, Request.Delete delete) {
        LockMode.Kind kindToDelete = delete.of();
        return switch (kindToDelete) {
            case LATCH -> deletionOutcome(deleteLatchIfAny(position, delete.name()));
            case SEMAPHORE -> deletionOutcome(deleteLimitIfAny(position, delete.name()));
            case MUTEX, READ_WRITE -> new Outcome.Refused(ErrorCode.MALFORMED);
        };
    }

    Outcome forceDelete(LogPosition position, LockName name) {
        boolean hadLatch = deleteLatchIfAny(position, name);
        boolean hadLimit = deleteLimitIfAny(position, name);
        return deletionOutcome(hadLatch || hadLimit);
    }

    private boolean deleteLatchIfAny(LogPosition position, LockName name) {
        Lock latchLock = locks.find(name);
        boolean exists =
                latches.has(name)
                        || (latchLock != null
                                && latchLock.kind() == LockMode.Kind.LATCH
                                && latchLock.head() != null);
        if (exists) {
            deleteLatch(position, name);
        }
        return exists;
    }

    private boolean deleteLimitIfAny(LogPosition position, LockName name) {
        boolean exists = limits.has(name);
        if (exists) {
            deleteLimit(position, name);
        }
        return exists;
    }

    private static Outcome deletionOutcome(boolean existed) {
        return existed ? new Outcome.Done() : new Outcome.Refused(ErrorCode.NOT_HOLDER);
    }

    /** Deletes the name's latch or resized permit count if its lifetime has ended. */
    void expire(LogPosition position, LockName name) {
        if (!locks.totals().stored().hasDeadlines()) {
            return;
        }
        LatchRecord latch = latches.find(name);
        if (latch != null && isExpired(latch.deadlineMillis())) {
            deleteLatch(position, name);
        }
        SemaphoreLimit limit = limits.find(name);
        if (limit != null && isExpired(limit.deadlineMillis())) {
            deleteLimit(position, name);
        }
    }

    /** Deletes as many expired latches and permit counts as the budget allows. */
    void expireSome(LogPosition position, WorkBudget budget) {
        StoredEntry next = locks.totals().stored().firstExpired(claims.clockMillis());
        while (next != null && budget.tryCharge(1)) {
            expire(position, next.name());
            next = locks.totals().stored().firstExpired(claims.clockMillis());
        }
    }

    private boolean isExpired(long deadlineMillis) {
        return deadlineMillis != 0 && deadlineMillis <= claims.clockMillis();
    }

    private long newDeadline(long lifetimeMillis, long oldDeadlineMillis) {
        return lifetimeMillis == 0 ? oldDeadlineMillis : claims.clockMillis() + lifetimeMillis;
    }

    private boolean isUsedAsOtherKind(LockName name, LockMode.Kind kind) {
        Lock lock = locks.find(name);
        return lock != null && lock.kind() != kind;
    }

    private String chargedClient(Session session) {
        return rules.isLegacy() ? "" : session.usage().name();
    }

    private static Outcome tableFull(String tableName) {
        return new Outcome.Refused(
                ErrorCode.LIMIT_REACHED,
                "the cluster has no room for more "
                        + tableName
                        + " of this client: delete some, or give them a lifetime");
    }
}
