package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The table of locks that are held or awaited; other locks take no memory. A lock keeps its
 * position in the table's order when it passes to a waiter.
 *
 * <p>Locks, their queues and the {@linkplain LockChunks chunks} that store them are shared with
 * snapshots. Once a snapshot refers to such an object, the object is replaced rather than modified.
 */
final class Locks {
    private final LinkedHashMap<LockName, Lock> byName = new LinkedHashMap<>();
    private final LockChunks inOrder = new LockChunks();
    private final SetPasses setPasses = new SetPasses();
    private final AwaitedDeadlines awaitedDeadlines = new AwaitedDeadlines();
    private final LockTotals totals;
    private final SemaphoreLimits limits;
    private final Latches latches;
    private final Rules rules;

    /**
     * Mutexes with several waiters that stay free because the first waiter is a lock set that is
     * still waiting for another lock.
     */
    private final TreeSet<LockName> keptFreeLocks = new TreeSet<>();

    /** Waiters that the current command may have put into a wait cycle with a lock set. */
    private final List<Claim> newlyBlockedWaiters = new ArrayList<>();

    /**
     * The locks whose grants were deferred because a log entry's work budget ran out; see {@link
     * Deferred#admissions}.
     */
    private final LinkedHashSet<LockName> deferred = new LinkedHashSet<>();

    private int freeCount;

    /**
     * Incremented by each snapshot. State from an earlier generation may be shared with a snapshot,
     * and is copied before it is modified; see {@link FairQueue}.
     */
    private long generation;

    /** Creates the grant for a waiter whose turn has come. */
    interface Admission {
        /** Returns the waiter's grant, or null if it has to wait for a later entry. */
        @Nullable Grant grant(Claim waiter);
    }

    Locks(Capacity capacity, Rules rules, ClientUsage clients, Footprint footprint) {
        this.rules = rules;
        totals = new LockTotals(clients, footprint);
        StoredIndex stored = totals.stored();
        limits = new SemaphoreLimits(capacity.semaphores(), stored);
        latches =
                new Latches(
                        capacity.latches(),
                        stored,
                        name -> !rules.isLegacy() && byName.containsKey(name));
    }

    int heldCount() {
        return byName.size() - freeCount;
    }

    LockTotals totals() {
        return totals;
    }

    /** Starts tracking quota usage under the prefix. */
    void trackPrefix(String prefix) {
        totals.prefixes().track(prefix, byName.values(), totals.stored());
    }

    /**
     * Copies as many of the locks after the given sequence number as fit, and returns their count.
     */
    int copyAfter(long sequence, Lock[] destination) {
        return inOrder.copyAfter(sequence, destination);
    }

    /** Returns commands that expire overdue holds, starting with locks that have waiters. */
    List<Command.ExpireHold> overdueExpiries(long clockMillis, int limit) {
        return Stream.concat(
                        awaitedDeadlines.overdueExpiries(clockMillis).limit(limit),
                        totals.deadlines().overdueExpiries(clockMillis, limit).stream())
                .distinct()
                .limit(limit)
                .toList();
    }

    /** Returns the state of the waiting lock sets that other requests have bypassed. */
    SetPasses setPasses() {
        return setPasses;
    }

    NavigableSet<LockName> keptFreeLocks() {
        return keptFreeLocks;
    }

    /**
     * Returns the waiters that may have entered a wait cycle with a lock set since the last call.
     */
    List<Claim> drainNewlyBlockedWaiters() {
        if (newlyBlockedWaiters.isEmpty()) {
            return List.of();
        }
        List<Claim> waiters = List.copyOf(newlyBlockedWaiters);
        newlyBlockedWaiters.clear();
        return waiters;
    }

    /** Returns the locks whose grants were deferred to a later log entry, in order. */
    Set<LockName> deferred() {
        return deferred;
    }

    /** Returns the names of all locks except mutexes. Scans the whole table. */
    List<LockName> sharedLocks() {
        return byName.values().stream()
                .filter(lock -> lock.kind() != LockMode.Kind.MUTEX)
                .map(Lock::name)
                .toList();
    }

    SemaphoreLimits limits() {
        return limits;
    }

    Latches latches() {
        return latches;
    }

    /** Returns the lock's total number of permits, assuming that it is used in the given mode. */
    int limitOf(LockName name, LockMode mode) {
        return switch (mode.kind()) {
            case MUTEX, READ_WRITE -> mode.limit();
            case SEMAPHORE -> limits.limitOf(name, mode.limit());
            case LATCH -> latches.isOpen(name) ? LockMode.MAX_PERMITS : 0;
        };
    }

    /** Returns the lock, valid until the next change, or null if nobody holds it or waits. */
    @Nullable Lock find(LockName name) {
        return byName.get(name);
    }

    Lock get(LockName name) {
        Lock lock = byName.get(name);
        if (lock == null) {
            throw new IllegalStateException("invariant broken: the lock is not in the table");
        }
        return lock;
    }

    /** Returns the owner's hold of the lock with this token, or null. */
    @Nullable Grant findHold(LockName name, Owner owner, long token) {
        Lock lock = byName.get(name);
        Grant hold = lock == null ? null : lock.grantOf(owner, token);
        return hold != null && hold.token() == token ? hold : null;
    }

    /** Returns the claim's hold, or null if the claim is still waiting. */
    @Nullable Grant grantOf(Claim claim) {
        return get(claim.name()).grantOf(claim);
    }

    /** Returns the oldest hold of the lock, or null if nobody holds it. */
    @Nullable Grant oldestGrant(LockName name) {
        Lock lock = byName.get(name);
        return lock == null ? null : lock.oldestGrant();
    }

    /**
     * Returns an equal request that shares its {@link LockName} instance with the lock in the
     * table, or the request itself if the table has no such lock.
     */
    LockRequest withCanonicalName(LockRequest request) {
        Lock lock = byName.get(request.name());
        return lock == null
                ? request
                : new LockRequest(
                        lock.name(),
                        request.owner(),
                        request.maxHoldMillis(),
                        request.metadata(),
                        request.mode(),
                        request.terms());
    }

    private LockName canonicalName(LockName name) {
        Lock lock = byName.get(name);
        return lock == null ? name : lock.name();
    }

    // -- changes

    /** Adds the hold of a claim that did not wait. */
    void add(Grant grant) {
        totals.holdBegan(grant);
        for (LockName name : grant.claim().names()) {
            Lock lock = byName.get(name);
            if (lock != null) {
                replace(lock, lock.withHold(grant, generation));
            } else if (grant.claim().lock().mode().kind() == LockMode.Kind.MUTEX) {
                add(new Lock(inOrder.nextSequence(), name, grant));
            } else {
                add(newFreeLock(name, grant.claim().lock().mode()).withHold(grant, generation));
            }
        }
    }

    private void add(Lock lock) {
        inOrder.add(lock);
        byName.put(lock.name(), lock);
        freeCount += lock.isFree() ? 1 : 0;
        trackKeptFreeLock(lock);
        awaitedDeadlines.update(lock);
        updateTotals(lock, 1);
    }

    private void remove(Lock lock) {
        inOrder.remove(lock);
        awaitedDeadlines.remove(lock.name());
        byName.remove(lock.name());
        freeCount -= lock.isFree() ? 1 : 0;
        updateTotals(lock, -1);
    }

    private void updateTotals(Lock lock, int delta) {
        totals.adjustLockCount(lock, delta);
        if (lock.kind() == LockMode.Kind.LATCH) {
            latches.updateEvictability(lock.name());
        }
    }

    private void trackKeptFreeLock(Lock lock) {
        if (lock.isFree() && lock.kind() == LockMode.Kind.MUTEX && lock.waiterCount() > 1) {
            keptFreeLocks.add(lock.name());
        } else if (!keptFreeLocks.isEmpty()) {
            keptFreeLocks.remove(lock.name());
        }
    }

    /** Returns a lock of the kind that the mode needs, without holds. */
    private Lock newFreeLock(LockName name, LockMode mode) {
        long sequence = inOrder.nextSequence();
        return mode.kind() == LockMode.Kind.MUTEX
                ? new Lock(sequence, name, (Grant) null)
                : new Lock(
                        sequence,
                        name,
                        new SharedHolds(mode.kind(), limitOf(name, mode), generation));
    }

    /**
     * Replaces a hold, for example to change its deadline or to convert it to or from a
     * reservation.
     */
    void replace(Grant oldHold, Grant newHold) {
        totals.holdEnded(oldHold);
        totals.holdBegan(newHold);
        for (LockName name : oldHold.claim().names()) {
            Lock lock = get(name);
            replace(lock, lock.withHold(newHold, generation));
        }
    }

    /**
     * Enqueues the claim, and returns its 1-based position; for a lock set, its highest position in
     * any queue.
     */
    int enqueue(Claim claim) {
        int position = 0;
        for (LockName name : claim.names()) {
            Lock lock = byName.get(name);
            if (lock == null) {
                lock = newFreeLock(name, claim.lock().mode());
                add(lock);
            }
            Lock updatedLock = lock.enqueue(claim, generation);
            replace(lock, updatedLock);
            position = Math.max(position, lock.isUpgrade(claim) ? 1 : updatedLock.waiterCount());
        }
        totals.waitBegan(claim, this::canonicalName);
        noteBlocked(claim);
        return position;
    }

    /** Removes a waiter. This may unblock others: see {@link #admit}. */
    void dequeue(Claim claim) {
        for (LockName name : claim.names()) {
            Lock lock = get(name);
            replace(lock, lock.dequeue(claim, generation));
        }
        waitEnded(claim);
    }

    private void waitEnded(Claim claim) {
        totals.waitEnded(claim);
        setPasses.waitEnded(claim);
    }

    /** Records the waiter for {@link SetPassing} to check after the current command. */
    private void noteBlocked(Claim waiter) {
        if (!keptFreeLocks.isEmpty() && !rules.isLegacy()) {
            newlyBlockedWaiters.add(waiter);
        }
    }

    /**
     * Grants a waiter its locks regardless of its position in their queues. The locks must be free.
     */
    void grantOutOfTurn(Grant grant) {
        dequeue(grant.claim());
        add(grant);
    }

    /** Ends the claim's hold, and grants its locks to the waiters that can now hold them. */
    void releaseAndAdmit(Claim claim, Admission admission) {
        Grant ended = grantOf(claim);
        if (ended == null) {
            throw new IllegalStateException("invariant broken: the released claim has no hold");
        }
        totals.holdEnded(ended);
        for (LockName name : claim.names()) {
            Lock lock = get(name);
            admitAndStore(lock, lock.release(claim, generation), admission);
        }
    }

    /**
     * Sets the permits of a lock in use. This may unblock waiters: see {@link #admit}.
     *
     * @param isInherited see {@link LockRecord#inheritedLimit}
     */
    void resize(LockName name, int permits, boolean isInherited) {
        Lock lock = byName.get(name);
        if (lock != null) {
            replace(lock, lock.resize(permits, isInherited));
        }
    }

    /**
     * Grants the lock to the waiters that can hold it now. Does nothing if the lock is not in the
     * table.
     */
    void admit(LockName name, Admission admission) {
        Lock lock = byName.get(name);
        if (lock != null) {
            admitAndStore(lock, lock, admission);
        }
    }

    /**
     * Grants a lock to as many of its waiters as possible, and stores the result in the table.
     * Removes the lock if it is no longer in use.
     *
     * @param oldVersion the lock as it is currently stored in the table
     * @param newVersion the same lock after the caller's change, if any
     */
    private void admitAndStore(Lock oldVersion, Lock newVersion, Admission admission) {
        Lock current = newVersion;
        for (Claim next = current.grantableWaiter();
                next != null;
                next = current.grantableWaiter()) {
            if (next.isLockSet() && !isNextElsewhere(next, current.name())) {
                break;
            }
            Grant newHold = admission.grant(next);
            if (newHold == null) {
                deferred.add(current.name());
                break;
            }
            waitEnded(next);
            totals.holdBegan(newHold);
            current = current.dequeue(next, generation).withHold(newHold, generation);
            holdOtherLocks(newHold, current.name());
        }
        if (current.isUnused()) {
            remove(oldVersion);
            return;
        }
        if (current != oldVersion) {
            replace(oldVersion, current);
        }
        Claim head = current.isFree() ? current.head() : null;
        if (head != null && head.isLockSet()) {
            noteBlocked(head);
        }
    }

    /**
     * Whether a lock set is next in line, and can be granted, on all its locks other than the
     * excluded one.
     */
    private boolean isNextElsewhere(Claim claim, LockName excludedLock) {
        return claim.names().stream()
                .filter(name -> !name.equals(excludedLock))
                .allMatch(name -> claim.equals(get(name).grantableWaiter()));
    }

    private void holdOtherLocks(Grant grant, LockName excludedLock) {
        if (grant.claim().isLockSet()) {
            for (LockName name : grant.claim().names()) {
                if (!name.equals(excludedLock)) {
                    Lock lock = get(name);
                    replace(
                            lock,
                            lock.dequeue(grant.claim(), generation).withHold(grant, generation));
                }
            }
        }
    }

    private void replace(Lock lock, Lock replacement) {
        inOrder.replace(lock, replacement);
        byName.put(replacement.name(), replacement);
        freeCount += (replacement.isFree() ? 1 : 0) - (lock.isFree() ? 1 : 0);
        trackKeptFreeLock(replacement);
        awaitedDeadlines.update(replacement);
    }

    // -- snapshots

    void restore(LockRecord saved) {
        Lock lock = newFreeLock(saved.name(), saved.mode()).withFloor(saved.floor());
        if (saved.inheritedLimit() != 0) {
            lock = lock.resize(saved.inheritedLimit(), true);
        } else if (lock.kind() == LockMode.Kind.LATCH
                && !saved.holds().isEmpty()
                && rules.isLegacy()) {
            // The latch was open at the grant, and stays open while held, even if evicted.
            lock = lock.resize(LockMode.MAX_PERMITS, false);
        }
        for (Grant hold : saved.holds()) {
            lock = lock.withHold(hold, generation);
            if (isCountedUnder(hold.claim(), saved.name())) {
                totals.holdBegan(hold);
            }
        }
        for (Claim waiter : saved.waiters()) {
            lock = lock.enqueue(waiter, generation);
            if (isCountedUnder(waiter, saved.name())) {
                totals.waitBegan(waiter, this::canonicalName);
            }
        }
        add(lock);
    }

    /**
     * Whether to count the claim when restoring the named lock from a snapshot. A lock set appears
     * in the record of each of its locks, but counts only under the first.
     */
    static boolean isCountedUnder(Claim claim, LockName lockName) {
        return claim.name().equals(lockName);
    }

    /** Returns a snapshot of the locks that any thread may read. */
    List<LockRecord> snapshot() {
        generation++;
        return inOrder.snapshot();
    }
}
