package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A lock with its holds and its queue. It exists only while it is held or awaited. A free lock has
 * waiters only if it is a latch that has not reached zero, a lock set heads its queue, or the
 * waiters' grants are {@link Deferred deferred} to a later entry.
 *
 * <p>Instances are shared with snapshots, so each change returns a new version. Only the queue and
 * the shared holds are modified in place, and only while no snapshot refers to them; {@link
 * FairQueue} explains the {@code generation} parameters.
 */
final class Lock {
    private final long sequence;
    private final LockName name;

    /**
     * The hold of a mutex, stored directly because there may be millions; null if the lock is free
     * or of another kind.
     */
    private final @Nullable Grant grant;

    /** The holds of a read-write lock, semaphore or latch; null for a mutex. */
    private final @Nullable SharedHolds holds;

    /** Null if nobody waits, as for most locks. */
    private final @Nullable FairQueue waiters;

    /**
     * Whether nobody holds the lock. The constructor computes this, because creating the next
     * version can modify the shared holds.
     */
    private final boolean isFree;

    /** The highest token issued for this mutex. Kept from its first ticket on, and 0 until then. */
    private final long floor;

    /**
     * Creates a mutex.
     *
     * @param sequence the lock's position in creation order
     * @param grant its hold, or null if it is free
     */
    Lock(long sequence, LockName name, @Nullable Grant grant) {
        this(sequence, name, grant, null, null, 0);
    }

    /** Creates a lock that can have several holds. */
    Lock(long sequence, LockName name, SharedHolds holds) {
        this(sequence, name, null, holds, null, 0);
    }

    private Lock(
            long sequence,
            LockName name,
            @Nullable Grant grant,
            @Nullable SharedHolds holds,
            @Nullable FairQueue waiters,
            long floor) {
        this.sequence = sequence;
        this.name = name;
        this.grant = grant;
        this.holds = holds;
        this.waiters = waiters;
        this.floor = floor == 0 || grant == null ? floor : Math.max(floor, grant.lastToken());
        isFree = grant == null && (holds == null || holds.isEmpty());
    }

    long sequence() {
        return sequence;
    }

    LockName name() {
        return name;
    }

    /** See {@link Tickets}. */
    long floor() {
        return floor;
    }

    LockMode.Kind kind() {
        return holds == null ? LockMode.Kind.MUTEX : holds.kind();
    }

    /** Returns the total number of permits. */
    int limit() {
        return holds == null ? 1 : holds.limit();
    }

    /** Returns all holds, oldest first. */
    List<Grant> grants() {
        return grants(Integer.MAX_VALUE);
    }

    /**
     * Returns up to {@code maxCount} holds, oldest first. The hold of a mutex is always included.
     */
    List<Grant> grants(int maxCount) {
        if (holds != null) {
            return holds.first(maxCount);
        }
        return grant == null ? List.of() : List.of(grant);
    }

    /** Returns the holds without copying them. Valid until the next change. */
    Iterator<Grant> holdIterator() {
        return holds == null ? grants().iterator() : holds.stream().iterator();
    }

    /** Returns the hold that began first, or null if the lock is free. */
    @Nullable Grant oldestGrant() {
        return holds == null ? grant : holds.oldest();
    }

    /** Returns the claim of the oldest hold, or else the first waiter. */
    Claim oldestClaim() {
        Grant hold = oldestGrant();
        return hold == null ? Objects.requireNonNull(head(), "a lock in use") : hold.claim();
    }

    /** Returns the hold whose deadline passed first, or null if none has passed. */
    @Nullable Grant firstExpired(long clockMillis) {
        Grant first = holds == null ? grant : holds.index().firstToEnd();
        return first != null && first.isExpired(clockMillis) ? first : null;
    }

    /** Returns expired holds that were granted with this token, oldest first. */
    List<Grant> expiredHolds(long token, long clockMillis, int maxCount) {
        if (holds != null) {
            return holds.index().withToken(token, clockMillis, maxCount);
        }
        return grant != null && grant.token() == token && grant.isExpired(clockMillis)
                ? List.of(grant)
                : List.of();
    }

    /** Returns holds whose fencing token or {@link SpareTokens} match the given token. */
    List<Grant> withToken(long token, int maxCount) {
        if (holds != null) {
            return holds.index().withToken(token, Long.MAX_VALUE, maxCount);
        }
        return grant != null && grant.token() <= token && token <= grant.lastToken()
                ? List.of(grant)
                : List.of();
    }

    /**
     * Returns the hold if this is a mutex without waiters, or null otherwise. Such a lock has no
     * mutable state, so any thread may read it.
     */
    @Nullable Grant uncontendedGrant() {
        return waiters == null ? grant : null;
    }

    int holdCount() {
        return holds == null ? (grant == null ? 0 : 1) : holds.size();
    }

    boolean isFree() {
        return isFree;
    }

    /** Whether nobody holds the lock or waits for it. */
    boolean isUnused() {
        return isFree() && waiterCount() == 0;
    }

    // -- holders

    /** Returns the claim's hold, or null if it has none. */
    @Nullable Grant grantOf(Claim claim) {
        if (holds != null) {
            return holds.of(claim);
        }
        return grant != null && grant.claim().equals(claim) ? grant : null;
    }

    /**
     * Returns the owner's hold, or null if it has none. The token selects between a read hold and a
     * write hold.
     */
    @Nullable Grant grantOf(Owner owner, long token) {
        if (holds == null) {
            return isHeldBy(owner) ? grant : null;
        }
        Grant sharedHold = holds.of(owner, /* isWriter= */ false);
        return sharedHold != null && sharedHold.token() == token
                ? sharedHold
                : holds.of(owner, /* isWriter= */ true);
    }

    /** Returns the owner's holds: at most a read hold and a write hold. */
    List<Grant> grantsOf(Owner owner) {
        Stream<Grant> ownerHolds =
                holds == null
                        ? Stream.ofNullable(isHeldBy(owner) ? grant : null)
                        : Stream.concat(
                                Stream.ofNullable(holds.of(owner, /* isWriter= */ false)),
                                Stream.ofNullable(holds.of(owner, /* isWriter= */ true)));
        return ownerHolds.toList();
    }

    private boolean isHeldBy(Owner owner) {
        return holds == null
                ? grant != null && grant.claim().owner().equals(owner)
                : holds.permitsOf(owner) > 0;
    }

    /** Returns the owner's place in the queue, or null. */
    @Nullable Claim waitOf(Owner owner) {
        return waiters == null ? null : waiters.of(owner);
    }

    /** See {@link FairQueue#firstExcept}. */
    @Nullable Claim firstWaiterExcept(Predicate<Claim> isSkipped) {
        return waiters == null ? null : waiters.firstExcept(isSkipped);
    }

    boolean isAwaitedBy(Owner owner) {
        return waiters != null && waiters.contains(owner);
    }

    // -- admission

    /**
     * Returns why the claim can neither hold the lock nor wait for it, or null if it can.
     *
     * @param isResized whether a resize overrides the permit count that clients declare
     */
    @Nullable ErrorCode refusalFor(Claim claim, boolean isResized) {
        LockMode mode = claim.lock().mode();
        boolean ignoresDeclaredLimit = isResized || mode.kind() == LockMode.Kind.LATCH;
        if (mode.kind() != kind() || (mode.limit() != limit() && !ignoresDeclaredLimit)) {
            return ErrorCode.WRONG_KIND;
        }
        Owner owner = claim.owner();
        if (isAwaitedBy(owner)) {
            return ErrorCode.ALREADY_HELD;
        }
        if (holds == null || mode.kind() != LockMode.Kind.READ_WRITE) {
            // Another owner in the same client may be using a cached lock.
            boolean isCached = grant != null && grant.claim().lock().terms().isCached();
            return isHeldBy(owner) && !isCached ? ErrorCode.ALREADY_HELD : null;
        }
        if (holds.of(owner, mode.equals(LockMode.WRITE)) != null) {
            return ErrorCode.ALREADY_HELD;
        }
        Claim upgrade = holds.upgrade();
        if (upgrade == null) {
            return null;
        }
        if (upgrade.owner().equals(owner)) {
            return ErrorCode.ALREADY_HELD;
        }
        return isUpgrade(claim) ? ErrorCode.UPGRADE_NOT_ALLOWED : null;
    }

    /** Whether the claim upgrades its owner's read hold to a write hold. */
    boolean isUpgrade(Claim claim) {
        return holds != null
                && claim.lock().mode().equals(LockMode.WRITE)
                && holds.of(claim.owner(), /* isWriter= */ false) != null;
    }

    /**
     * Whether the claim can be granted now. Only an owner that already holds the lock may bypass
     * the queue, because the waiters may be waiting for that owner.
     */
    boolean admits(Claim claim) {
        return fits(claim) && (waiterCount() == 0 || isHeldBy(claim.owner()));
    }

    /** Whether enough permits are free for the claim, regardless of the queue. */
    private boolean fits(Claim claim) {
        if (holds == null) {
            return grant == null;
        }
        LockMode mode = claim.lock().mode();
        int ownPermits =
                mode.kind() == LockMode.Kind.READ_WRITE ? holds.permitsOf(claim.owner()) : 0;
        return holds.permits() - ownPermits + mode.permits() <= holds.limit();
    }

    // -- waiters

    int waiterCount() {
        int upgrades = holds == null || holds.upgrade() == null ? 0 : 1;
        return upgrades + (waiters == null ? 0 : waiters.size());
    }

    /** Whether the queue is full. A pending upgrade counts, as it may have to join the queue. */
    boolean isFull() {
        return waiterCount() >= FairQueue.MAX_WAITERS;
    }

    /** Whether any waiter is a lock set. */
    boolean isAwaitedBySets() {
        return waiters != null && waiters.hasSets();
    }

    /** Returns the pending upgrade from read to write, or null. */
    @Nullable Claim upgrade() {
        return holds == null ? null : holds.upgrade();
    }

    /** Returns the first waiter, or null if there is none. */
    @Nullable Claim head() {
        Claim upgrade = upgrade();
        return upgrade != null || waiters == null ? upgrade : waiters.head();
    }

    /** Returns the waiter that can hold the lock now, or null if there is none. */
    @Nullable Claim grantableWaiter() {
        Claim next = head();
        return next != null && fits(next) ? next : null;
    }

    /** See {@link FairQueue#waitingForMoreThan}. */
    List<Claim> waitingForMoreThan(int permits) {
        return waiters == null ? List.of() : waiters.waitingForMoreThan(permits);
    }

    /** See {@link FairQueue#hasUntimedAhead}. */
    boolean hasUntimedAhead(Claim claim, int permits, WorkBudget.Search search) {
        return waiters != null && waiters.hasUntimedAhead(claim, permits, search);
    }

    /** Returns all waiters in order, starting with any pending upgrade. */
    List<Claim> waiters() {
        return waiters(Integer.MAX_VALUE);
    }

    /** Returns up to {@code maxCount} waiters in order, starting with any pending upgrade. */
    List<Claim> waiters(int maxCount) {
        List<Claim> queue = waiters == null ? List.of() : waiters.first(maxCount);
        Claim upgrade = upgrade();
        if (upgrade == null) {
            return queue;
        }
        List<Claim> all = new ArrayList<>(queue.size() + 1);
        all.add(upgrade);
        all.addAll(queue);
        return all.subList(0, Math.min(maxCount, all.size()));
    }

    // -- changes

    /**
     * Returns the lock with the claim at the end of the queue; a reader that upgrades goes first.
     */
    Lock enqueue(Claim claim, long generation) {
        if (holds != null && isUpgrade(claim)) {
            return with(grant, holds.withUpgrade(claim), waiters);
        }
        FairQueue oldQueue = waiters == null ? new FairQueue(generation) : waiters;
        Lock queued = with(grant, holds, oldQueue.add(claim, generation));
        return floor == 0 && claim.ticket() != 0 ? queued.withFloor(1) : queued;
    }

    /** Returns the lock with this floor, or with its holder's last token if that is higher. */
    Lock withFloor(long newFloor) {
        return new Lock(sequence, name, grant, holds, waiters, newFloor);
    }

    /** Returns the lock without this waiter. */
    Lock dequeue(Claim claim, long generation) {
        if (holds != null && claim.equals(holds.upgrade())) {
            return with(grant, holds.withUpgrade(null), waiters);
        }
        if (waiters == null) {
            throw new IllegalStateException("invariant broken: the waiter's lock has no queue");
        }
        return with(grant, holds, waiters.remove(claim, generation));
    }

    /** Returns the lock with a hold added or replaced. */
    Lock withHold(Grant newHold, long generation) {
        return holds == null
                ? with(newHold, null, waiters)
                : with(null, holds.with(newHold, generation), waiters);
    }

    /**
     * Returns the lock without the claim's hold. The result may be free and still have waiters. An
     * upgrade that loses its read hold goes to the end of the queue, unless it has been refused:
     * see {@link Rules#isLegacy}.
     */
    Lock release(Claim claim, long generation) {
        if (holds == null) {
            return with(null, null, waiters);
        }
        Lock releasedLock = with(null, holds.without(claim, generation), waiters);
        Claim upgrade = holds.upgrade();
        return upgrade == null || releasedLock.isHeldBy(upgrade.owner())
                ? releasedLock
                : releasedLock.dequeue(upgrade, generation).enqueue(upgrade, generation);
    }

    /**
     * Returns the lock with the given total number of permits.
     *
     * @param isInherited see {@link LockRecord#inheritedLimit}
     */
    Lock resize(int limit, boolean isInherited) {
        return holds == null ? this : with(null, holds.withLimit(limit, isInherited), waiters);
    }

    private Lock with(
            @Nullable Grant newGrant, @Nullable SharedHolds newHolds, @Nullable FairQueue queue) {
        return new Lock(
                sequence,
                name,
                newGrant,
                newHolds,
                queue == null || queue.isEmpty() ? null : queue,
                floor);
    }

    LockRecord toRecord() {
        return new LockRecord(
                name, grants(), waiters(), holds == null ? 0 : holds.inheritedLimit(), floor);
    }
}
