package io.raftlock.server.lock;

import java.util.ArrayList;
import java.util.List;

/**
 * All locks in the order in which they were added, in chunks, so that a snapshot copies only one
 * reference for each chunk. Chunks that have become sparse are merged: no matter which locks are
 * removed, there is at most one chunk for every sixteen locks.
 */
final class LockChunks {
    /** Non-empty chunks, sorted by sequence number. */
    private final List<LockChunk> chunks = new ArrayList<>();

    /**
     * The newest locks, which do not fill a chunk yet. Snapshots do not share this list, so it is
     * cheap to modify. That matters because most locks are held only briefly.
     */
    private final List<Lock> tail = new ArrayList<>(LockChunk.MAX_LOCKS);

    private long lastSequence;

    int chunkCount() {
        return chunks.size();
    }

    /** Returns the sequence number for the next lock that is added. */
    long nextSequence() {
        lastSequence++;
        return lastSequence;
    }

    /** Adds a lock after all others. */
    void add(Lock lock) {
        tail.add(lock);
        if (tail.size() == LockChunk.MAX_LOCKS) {
            chunks.add(new LockChunk(tail));
            tail.clear();
        }
    }

    void replace(Lock lock, Lock replacement) {
        if (isInTail(lock)) {
            tail.set(LockChunk.indexOf(lock, tail), replacement);
        } else {
            int index = indexOfChunkWith(lock.sequence());
            chunks.set(index, chunks.get(index).replace(lock, replacement));
        }
    }

    void remove(Lock lock) {
        if (isInTail(lock)) {
            tail.remove(LockChunk.indexOf(lock, tail));
        } else {
            removeFromChunk(lock, indexOfChunkWith(lock.sequence()));
        }
    }

    private void removeFromChunk(Lock lock, int index) {
        LockChunk remainder = chunks.get(index).without(lock);
        if (remainder.isEmpty()) {
            chunks.remove(index);
            return;
        }
        chunks.set(index, remainder);
        if (remainder.isSparse()) {
            mergeWithNext(index);
            mergeWithNext(index - 1);
        }
    }

    /** Merges two neighbouring chunks if both exist and one can take all their locks. */
    private void mergeWithNext(int index) {
        if (index >= 0
                && index + 1 < chunks.size()
                && chunks.get(index).hasRoomFor(chunks.get(index + 1))) {
            chunks.set(index, chunks.get(index).mergedWith(chunks.remove(index + 1)));
        }
    }

    private boolean isInTail(Lock lock) {
        return !tail.isEmpty() && tail.get(0).sequence() <= lock.sequence();
    }

    private int indexOfChunkWith(long sequence) {
        Invariant.check(!chunks.isEmpty(), "there must be at least one chunk");
        int low = 0;
        int high = chunks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (chunks.get(middle).get(0).sequence() <= sequence) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /**
     * Copies the locks whose sequence number is greater than {@code sequence}, stopping if the
     * destination is full. Returns the number of locks copied. The given sequence number need not
     * belong to an existing lock.
     */
    int copyAfter(long sequence, Lock[] destination) {
        int count = 0;
        int first = chunks.isEmpty() ? 0 : indexOfChunkWith(sequence);
        // The tail is treated as one more chunk after the last.
        for (int index = first; index <= chunks.size() && count < destination.length; index++) {
            LockChunk chunk = index < chunks.size() ? chunks.get(index) : new LockChunk(tail);
            count += chunk.copyAfter(sequence, destination, count);
        }
        return count;
    }

    /** Returns a snapshot of the locks that any thread may read. */
    LocksView snapshot() {
        List<LockChunk> all = new ArrayList<>(chunks.size() + 1);
        all.addAll(chunks);
        if (!tail.isEmpty()) {
            all.add(new LockChunk(tail));
        }
        return new LocksView(List.copyOf(all));
    }
}
