package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;

/**
 * The locks that somebody holds or waits for, with their queues. Any other takes no memory. A lock
 * keeps its place in the order of all locks when it passes to a waiter.
 *
 * <p>Snapshots share chunks, locks and queues, so none of these changes once a snapshot has it:
 * another one takes its place.
 */
final class Locks {
    private final LinkedHashMap<LockName, Lock> byName = new LinkedHashMap<>();
    private final LockChunks inOrder = new LockChunks();
    private final HoldDeadlines deadlines = new HoldDeadlines();
    private final BlockedOwners blockedOwners = new BlockedOwners();
    private final SemaphoreLimits limits = new SemaphoreLimits();
    private final Latches latches = new Latches();
    private final PrefixUsage prefixes = new PrefixUsage();
    private final QueueLengths queues = new QueueLengths();
    private int free;
    private int cached;
    private int waiters;

    /** Rises with each snapshot; see {@link FairQueue}. */
    private long generation;

    int heldCount() {
        return byName.size() - free;
    }

    int waiterCount() {
        return waiters;
    }

    int cachedCount() {
        return cached;
    }

    QueueLengths queues() {
        return queues;
    }

    PrefixUsage prefixes() {
        return prefixes;
    }

    void countUnder(String prefix) {
        prefixes.watch(prefix, byName.values());
    }

    /** See {@link LockChunks#copyAfter}. */
    int copyAfter(long sequence, Lock[] next) {
        return inOrder.copyAfter(sequence, next);
    }

    HoldDeadlines deadlines() {
        return deadlines;
    }

    BlockedOwners blockedOwners() {
        return blockedOwners;
    }

    SemaphoreLimits limits() {
        return limits;
    }

    Latches latches() {
        return latches;
    }

    /** Returns how many permits a lock has of which the claim says that it has this mode. */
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
            throw new IllegalStateException("invariant broken: a lock in use is kept");
        }
        return lock;
    }

    /** Returns the claim's hold, or null if it waits. */
    @Nullable Grant grantOf(Claim claim) {
        return get(claim.name()).grantOf(claim);
    }

    /** Whether the claim holds its lock; otherwise it waits for it. */
    boolean isHeldBy(Claim claim) {
        return grantOf(claim) != null;
    }

    // -- what a new claim can have

    /** Returns why the claim can neither hold its locks nor wait for them, or null if it can. */
    @Nullable ErrorCode objectionTo(Claim claim) {
        for (LockName name : claim.names()) {
            Lock lock = byName.get(name);
            if (latches.has(name) && claim.lock().mode().kind() != LockMode.Kind.LATCH) {
                return ErrorCode.WRONG_KIND;
            }
            ErrorCode objection = lock == null ? null : lock.objectionTo(claim, limits.has(name));
            if (objection != null) {
                return objection;
            }
        }
        return null;
    }

    /** Whether the claim is for one mutex whose name is not in use, as most are. */
    boolean isUncontended(Claim claim) {
        LockRequest wanted = claim.lock();
        return wanted.mode().kind() == LockMode.Kind.MUTEX
                && !wanted.isSet()
                && !byName.containsKey(wanted.name())
                && !latches.has(wanted.name());
    }

    /** Whether the claim can hold all its locks now. */
    boolean admits(Claim claim) {
        LockMode mode = claim.lock().mode();
        for (LockName name : claim.names()) {
            Lock lock = byName.get(name);
            if (lock == null ? mode.permits() > limitOf(name, mode) : !lock.admits(claim)) {
                return false;
            }
        }
        return true;
    }

    /** Whether nobody else may wait for one of the claim's locks. */
    boolean isFull(Claim claim) {
        return claim.names().stream()
                .map(byName::get)
                .anyMatch(lock -> lock != null && lock.isFull());
    }

    // -- changes

    /** Adds the hold of a claim that did not wait. */
    void add(Grant grant) {
        deadlines.add(grant);
        for (LockName name : grant.claim().names()) {
            Lock lock = byName.get(name);
            if (lock != null) {
                replace(lock, lock.hold(grant, generation));
            } else if (grant.claim().lock().mode().kind() == LockMode.Kind.MUTEX) {
                add(new Lock(inOrder.nextSequence(), name, grant));
            } else {
                add(unheld(name, grant.claim()).hold(grant, generation));
            }
        }
    }

    private void add(Lock lock) {
        inOrder.add(lock);
        byName.put(lock.name(), lock);
        free += lock.isFree() ? 1 : 0;
        prefixes.addLocks(lock.name(), 1);
    }

    /** Returns a lock of the kind that the claim wants, without holds. */
    private Lock unheld(LockName name, Claim claim) {
        LockMode mode = claim.lock().mode();
        long sequence = inOrder.nextSequence();
        return mode.kind() == LockMode.Kind.MUTEX
                ? new Lock(sequence, name, (Grant) null)
                : new Lock(
                        sequence,
                        name,
                        new SharedHolds(mode.kind(), limitOf(name, mode), generation));
    }

    /**
     * Replaces a hold: by one with another deadline, by a reservation, or a reservation by a hold.
     */
    void replace(Grant before, Grant after) {
        deadlines.remove(before);
        deadlines.add(after);
        cached += (after.isCached() ? 1 : 0) - (before.isCached() ? 1 : 0);
        for (LockName name : before.claim().names()) {
            Lock lock = get(name);
            replace(lock, lock.hold(after, generation));
        }
    }

    /** Returns the position of the claim in the queue, from 1; the last one of several. */
    int enqueue(Claim claim) {
        int position = 0;
        for (LockName name : claim.names()) {
            Lock lock = byName.get(name);
            if (lock == null) {
                lock = unheld(name, claim);
                add(lock);
            }
            Lock longer = lock.enqueue(claim, generation);
            replace(lock, longer);
            position = Math.max(position, lock.isUpgrade(claim) ? 1 : longer.waiterCount());
        }
        waitBegan(claim);
        return position;
    }

    /** Removes the claim from those that wait. Then others may fit: see {@link #admit}. */
    void dequeue(Claim claim) {
        for (LockName name : claim.names()) {
            Lock lock = get(name);
            replace(lock, lock.dequeue(claim, generation));
        }
        waitEnded(claim);
    }

    private void waitBegan(Claim claim) {
        waiters++;
        blockedOwners.add(claim);
        for (LockName name : claim.names()) {
            queues.joined(name);
            prefixes.addWaiters(name, 1);
        }
    }

    private void waitEnded(Claim claim) {
        waiters--;
        blockedOwners.remove(claim);
        for (LockName name : claim.names()) {
            queues.left(name);
            prefixes.addWaiters(name, -1);
        }
    }

    /**
     * Ends the claim's hold. The waiters that can hold its locks then do.
     *
     * @param grant makes the grant of a waiter
     */
    void passOn(Claim claim, Function<Claim, Grant> grant) {
        Grant ended = grantOf(claim);
        if (ended == null) {
            throw new IllegalStateException("invariant broken: only a holder passes a lock on");
        }
        cached -= ended.isCached() ? 1 : 0;
        deadlines.remove(ended);
        for (LockName name : claim.names()) {
            Lock lock = get(name);
            settle(lock, lock.release(claim, generation), grant);
        }
    }

    /** Sets the permits of a lock in use. Then waiters may fit: see {@link #admit}. */
    void resize(LockName name, int permits) {
        Lock lock = byName.get(name);
        if (lock != null) {
            replace(lock, lock.resize(permits));
        }
    }

    /** Grants the lock to the waiters that can hold it now, if it is in use. */
    void admit(LockName name, Function<Claim, Grant> grant) {
        Lock lock = byName.get(name);
        if (lock != null) {
            settle(lock, lock, grant);
        }
    }

    private void settle(Lock before, Lock after, Function<Claim, Grant> grant) {
        Lock now = after;
        for (Claim next = now.next(); next != null; next = now.next()) {
            if (next.lock().isSet() && !isNextElsewhere(next, now.name())) {
                break;
            }
            waitEnded(next);
            Grant granted = grant.apply(next);
            deadlines.add(granted);
            now = now.dequeue(next, generation).hold(granted, generation);
            holdElsewhere(granted, now.name());
        }
        if (now.isUnused()) {
            inOrder.remove(before);
            byName.remove(now.name());
            free -= before.isFree() ? 1 : 0;
            prefixes.addLocks(now.name(), -1);
        } else if (now != before) {
            replace(before, now);
        }
    }

    /** Whether the claim can hold all its locks but this one. */
    private boolean isNextElsewhere(Claim claim, LockName settled) {
        return claim.names().stream()
                .filter(name -> !name.equals(settled))
                .allMatch(name -> claim.equals(get(name).next()));
    }

    private void holdElsewhere(Grant grant, LockName settled) {
        if (grant.claim().lock().isSet()) {
            for (LockName name : grant.claim().names()) {
                if (!name.equals(settled)) {
                    Lock lock = get(name);
                    replace(lock, lock.dequeue(grant.claim(), generation).hold(grant, generation));
                }
            }
        }
    }

    private void replace(Lock lock, Lock replacement) {
        inOrder.replace(lock, replacement);
        byName.put(replacement.name(), replacement);
        free += (replacement.isFree() ? 1 : 0) - (lock.isFree() ? 1 : 0);
    }

    // -- snapshots

    void restore(LockRecord saved) {
        Claim any = saved.holds().isEmpty() ? saved.waiters().get(0) : saved.holds().get(0).claim();
        Lock lock = unheld(saved.name(), any);
        for (Grant hold : saved.holds()) {
            lock = lock.hold(hold, generation);
            if (isCounted(hold.claim(), saved.name())) {
                deadlines.add(hold);
                cached += hold.isCached() ? 1 : 0;
            }
        }
        for (Claim waiter : saved.waiters()) {
            lock = lock.enqueue(waiter, generation);
            if (isCounted(waiter, saved.name())) {
                waitBegan(waiter);
            }
        }
        add(lock);
    }

    /** Whether the claim counts here. One for several locks is in the record of each. */
    static boolean isCounted(Claim claim, LockName record) {
        return claim.name().equals(record);
    }

    /** Returns the locks as they are now, for any thread to read. */
    List<LockRecord> snapshot() {
        generation++;
        return inOrder.snapshot();
    }
}
