package io.raftlock.server.lock;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/**
 * All locks at one position of the log, in order, for any thread to read. Records are made on each
 * read and not kept: there may be millions, and garbage collection is cheap only if they are
 * short-lived.
 */
final class LocksView extends AbstractList<LockRecord> {
    private final List<LockChunk> chunks;

    /** How many locks are in the chunks before each chunk. */
    private final int[] locksBefore;

    private final int size;

    /** Creates a view of the chunks, none of which may be empty. */
    LocksView(List<LockChunk> chunks) {
        this.chunks = chunks;
        locksBefore = new int[chunks.size()];
        int count = 0;
        for (int chunk = 0; chunk < locksBefore.length; chunk++) {
            locksBefore[chunk] = count;
            count += chunks.get(chunk).size();
        }
        size = count;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public LockRecord get(int index) {
        int found = Arrays.binarySearch(locksBefore, Objects.checkIndex(index, size));
        int chunk = found >= 0 ? found : -found - 2;
        return chunks.get(chunk).get(index - locksBefore[chunk]).toRecord();
    }

    @Override
    public Iterator<LockRecord> iterator() {
        return chunks.stream().flatMap(LockChunk::stream).map(Lock::toRecord).iterator();
    }
}
