package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Finds the ages of the oldest hold and the oldest wait, in batches of locks. Like a {@link
 * LockScan}, it examines held mutexes without waiters while log entries are being applied. Not
 * thread-safe.
 */
public final class AgeScan {
    /** A pending upgrade goes first, so the head of the queue may be the second waiter. */
    private static final int FIRST_WAITERS = 2;

    private final List<String> ignoredPrefixes;
    private final long clockMillis;
    private final ToLongFunction<Claim> waitingSinceMillis;
    private final Lock[] batch = new Lock[LockScan.MAX_LOCKS];

    /**
     * When a scan first saw each wait whose start is unknown, because it began under an earlier
     * leader. Only the waits that this scan finds are carried over to the next.
     */
    private final SortedMap<Claim, Long> firstSeenMillis = new TreeMap<>(Claim.ORDER);

    private SortedMap<Claim, Long> seenBefore = new TreeMap<>(Claim.ORDER);
    private int count;
    private long cursor;
    private long oldestHoldMillis = Long.MAX_VALUE;
    private String oldestLock = "";
    private long oldestWaitMillis = Long.MAX_VALUE;

    /**
     * Creates a scan that begins at the first lock.
     *
     * @param ignoredPrefixes locks whose names start with one of these do not count
     * @param clockMillis the cluster time up to which ages are measured
     * @param waitingSinceMillis returns when a wait began; see {@link Inventory#withWaitTimes}
     */
    public AgeScan(
            List<String> ignoredPrefixes,
            long clockMillis,
            ToLongFunction<Claim> waitingSinceMillis) {
        this.ignoredPrefixes = ignoredPrefixes;
        this.clockMillis = clockMillis;
        this.waitingSinceMillis = waitingSinceMillis;
    }

    /** Lets waits whose start is unknown keep the age that the previous scan gave them. */
    public void follow(AgeScan previous) {
        seenBefore = previous.firstSeenMillis;
    }

    /**
     * Takes over the result of a finished scan, in place of examining a state that has not changed.
     */
    public void repeat(AgeScan previous) {
        firstSeenMillis.putAll(previous.firstSeenMillis);
        oldestHoldMillis = previous.oldestHoldMillis;
        oldestLock = previous.oldestLock;
        oldestWaitMillis = previous.oldestWaitMillis;
    }

    /**
     * Examines the next batch of locks, and returns whether there may be more.
     *
     * @param stateReader runs the given callback while no log entry is being applied
     */
    public boolean advance(Consumer<Consumer<Inventory>> stateReader) {
        stateReader.accept(inventory -> count = inventory.copyAfter(cursor, batch));
        List<Lock> mutableLocks = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            Lock lock = batch[index];
            Grant hold = lock.uncontendedGrant();
            if (hold == null) {
                if (!isIgnored(lock)) {
                    mutableLocks.add(lock);
                }
            } else if (hold.sinceMillis() < oldestHoldMillis && !isIgnored(lock)) {
                examineHold(lock, hold);
            }
            cursor = lock.sequence();
        }
        if (!mutableLocks.isEmpty()) {
            stateReader.accept(
                    inventory -> mutableLocks.forEach(lock -> examine(inventory.current(lock))));
        }
        return count == batch.length;
    }

    /** Returns the age of the oldest hold found so far, or 0 if there is none. */
    public long holdMillis() {
        return Math.max(0, clockMillis - oldestHoldMillis);
    }

    /** Returns the name of the lock with the oldest hold found so far, or an empty string. */
    public String oldestLock() {
        return oldestLock;
    }

    /** Returns the age of the oldest wait found so far, or 0 if there is none. */
    public long waitMillis() {
        return Math.max(0, clockMillis - oldestWaitMillis);
    }

    private void examine(@Nullable Lock lock) {
        if (lock != null) {
            examineHold(lock, lock.oldestGrant());
            for (Claim waiter : lock.waiters(FIRST_WAITERS)) {
                oldestWaitMillis = Math.min(oldestWaitMillis, sinceMillis(waiter));
            }
        }
    }

    private long sinceMillis(Claim waiter) {
        long sinceMillis = waitingSinceMillis.applyAsLong(waiter);
        return sinceMillis != 0
                ? sinceMillis
                : firstSeenMillis.computeIfAbsent(
                        waiter, unknown -> seenBefore.getOrDefault(unknown, clockMillis));
    }

    /** The age of a cached hold means nothing, as it spans any number of uses. */
    private void examineHold(Lock lock, @Nullable Grant hold) {
        if (hold != null
                && !hold.isCached()
                && hasHolder(hold)
                && hold.sinceMillis() != 0
                && hold.sinceMillis() < oldestHoldMillis) {
            oldestHoldMillis = hold.sinceMillis();
            oldestLock = lock.name().value();
        }
    }

    /**
     * A detached hold has a secret as its owner, and a Redis key has a value. Any other reservation
     * is left over from a hold that has ended.
     */
    private static boolean hasHolder(Grant hold) {
        return !hold.isReservation() || hold.claim().lock().owner() != 0 || hold.value() != null;
    }

    private boolean isIgnored(Lock lock) {
        for (String prefix : ignoredPrefixes) {
            if (lock.name().value().startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
