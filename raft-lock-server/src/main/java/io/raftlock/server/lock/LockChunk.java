package io.raftlock.server.lock;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Up to 64 locks that are consecutive in creation order. Immutable, since snapshots share it. */
final class LockChunk {
    static final int MAX_LOCKS = 64;

    private final Lock[] locks;

    private LockChunk(Lock[] locks) {
        this.locks = locks;
    }

    LockChunk(List<Lock> locks) {
        this(locks.toArray(Lock[]::new));
    }

    int size() {
        return locks.length;
    }

    Lock get(int index) {
        return locks[index];
    }

    /**
     * Copies the locks whose sequence number is greater than {@code sequence}, stopping if the
     * destination is full. Returns the number of locks copied.
     */
    int copyAfter(long sequence, Lock[] destination, int offset) {
        int from = 0;
        while (from < locks.length && locks[from].sequence() <= sequence) {
            from++;
        }
        int count = Math.min(locks.length - from, destination.length - offset);
        System.arraycopy(locks, from, destination, offset, count);
        return count;
    }

    Stream<Lock> stream() {
        return Arrays.stream(locks);
    }

    boolean isEmpty() {
        return locks.length == 0;
    }

    /** Whether so few locks are left that a neighbouring chunk may have room for them. */
    boolean isSparse() {
        return locks.length <= MAX_LOCKS / 2;
    }

    boolean hasRoomFor(LockChunk other) {
        return locks.length + other.locks.length <= MAX_LOCKS;
    }

    /** Returns the locks of this chunk and the next one in a single chunk. */
    LockChunk mergedWith(LockChunk next) {
        Lock[] mergedLocks = Arrays.copyOf(locks, locks.length + next.locks.length);
        System.arraycopy(next.locks, 0, mergedLocks, locks.length, next.locks.length);
        return new LockChunk(mergedLocks);
    }

    LockChunk replace(Lock lock, Lock replacement) {
        Lock[] copy = locks.clone();
        copy[indexOf(lock)] = replacement;
        return new LockChunk(copy);
    }

    LockChunk without(Lock lock) {
        int index = indexOf(lock);
        Lock[] remainingLocks = Arrays.copyOf(locks, locks.length - 1);
        System.arraycopy(locks, index + 1, remainingLocks, index, remainingLocks.length - index);
        return new LockChunk(remainingLocks);
    }

    private int indexOf(Lock lock) {
        return indexOf(lock, Arrays.asList(locks));
    }

    /** Returns the index of the lock in a list sorted by sequence number. */
    static int indexOf(Lock lock, List<Lock> locks) {
        int low = 0;
        int high = locks.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (locks.get(middle).sequence() < lock.sequence()) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        Invariant.check(locks.get(low) == lock, "only the current version of a lock may change");
        return low;
    }
}
