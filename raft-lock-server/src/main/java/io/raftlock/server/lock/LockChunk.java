package io.raftlock.server.lock;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Up to 64 consecutive locks. Immutable, since snapshots share it. */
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

    /** Copies as many of the locks after this sequence as fit, and returns how many. */
    int copyAfter(long sequence, Lock[] into, int offset) {
        int from = 0;
        while (from < locks.length && locks[from].sequence() <= sequence) {
            from++;
        }
        int count = Math.min(locks.length - from, into.length - offset);
        System.arraycopy(locks, from, into, offset, count);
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
        Lock[] both = Arrays.copyOf(locks, locks.length + next.locks.length);
        System.arraycopy(next.locks, 0, both, locks.length, next.locks.length);
        return new LockChunk(both);
    }

    LockChunk replace(Lock lock, Lock replacement) {
        Lock[] changed = locks.clone();
        changed[indexOf(lock)] = replacement;
        return new LockChunk(changed);
    }

    LockChunk without(Lock lock) {
        int index = indexOf(lock);
        Lock[] fewer = Arrays.copyOf(locks, locks.length - 1);
        System.arraycopy(locks, index + 1, fewer, index, fewer.length - index);
        return new LockChunk(fewer);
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
        Invariant.check(locks.get(low) == lock, "only the current version of a lock changes");
        return low;
    }
}
