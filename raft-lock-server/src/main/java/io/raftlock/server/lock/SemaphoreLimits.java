package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;

/**
 * The permit counts of resized semaphores. Each overrides the count that clients declare, and is
 * kept even when its semaphore is not in use.
 */
final class SemaphoreLimits {
    private final LinkedHashMap<LockName, SemaphoreLimit> byName = new LinkedHashMap<>();
    private final int capacity;
    private final TableShares shares;
    private final StoredIndex index;

    SemaphoreLimits(int capacity, StoredIndex index) {
        this.capacity = capacity;
        this.index = index;
        shares = new TableShares(capacity);
    }

    boolean isFull() {
        return byName.size() >= capacity;
    }

    /** Whether the client's share of this table has room for another semaphore. */
    boolean hasShareFor(String client) {
        return shares.hasRoomFor(client);
    }

    void put(SemaphoreLimit limit) {
        unindex(byName.put(limit.name(), limit));
        index.add(limit.toEntry());
        shares.add(limit.client(), 1);
    }

    void remove(LockName name) {
        unindex(byName.remove(name));
    }

    private void unindex(@Nullable SemaphoreLimit limit) {
        if (limit != null) {
            index.remove(limit.toEntry());
            shares.add(limit.client(), -1);
        }
    }

    boolean has(LockName name) {
        return find(name) != null;
    }

    @Nullable SemaphoreLimit find(LockName name) {
        return byName.isEmpty() ? null : byName.get(name);
    }

    /** Returns the semaphore's resized permit count, or {@code declaredPermits} if it has none. */
    int limitOf(LockName name, int declaredPermits) {
        SemaphoreLimit limit = find(name);
        return limit == null ? declaredPermits : limit.permits();
    }

    List<SemaphoreLimit> snapshot() {
        return List.copyOf(byName.values());
    }
}
