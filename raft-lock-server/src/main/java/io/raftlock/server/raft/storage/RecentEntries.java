package io.raftlock.server.raft.storage;

import com.alipay.sofa.jraft.entity.LogEntry;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A cache of the most recently written entries. The engine drops an entry once it is written and
 * applied, but needs it again for the next append request, which carries the term of the preceding
 * entry. The leader rereads the entry twice per follower, and each follower rereads it once.
 * Thread-safe.
 */
final class RecentEntries {
    /** A power of two greater than the number of entries in flight. */
    private static final int CAPACITY = 8;

    private final AtomicReferenceArray<@Nullable LogEntry> entries =
            new AtomicReferenceArray<>(CAPACITY);

    void addAll(List<LogEntry> newEntries) {
        for (LogEntry each :
                newEntries.subList(Math.max(0, newEntries.size() - CAPACITY), newEntries.size())) {
            entries.set(slot(each.getId().getIndex()), each);
        }
    }

    /** Returns the entry, or null if it is not cached. */
    @Nullable LogEntry find(long index) {
        LogEntry entry = entries.get(slot(index));
        return entry != null && entry.getId().getIndex() == index ? entry : null;
    }

    /**
     * Empties the cache. Must be called when the log is truncated, as other entries may follow with
     * the same indexes.
     */
    void clear() {
        for (int slot = 0; slot < CAPACITY; slot++) {
            entries.set(slot, null);
        }
    }

    private static int slot(long index) {
        return (int) (index & (CAPACITY - 1));
    }
}
