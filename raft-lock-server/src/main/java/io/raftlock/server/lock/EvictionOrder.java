package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The latches that may be evicted. The client that has most of them loses its oldest one, so that a
 * client that opens latches all the time does not push out those of others.
 */
final class EvictionOrder {
    private record Share(int latches, String client) {}

    private final LinkedHashMap<String, TreeMap<Long, LockName>> byClient = new LinkedHashMap<>();
    private final TreeSet<Share> shares =
            new TreeSet<>(Comparator.comparingInt(Share::latches).thenComparing(Share::client));

    /**
     * Adds or removes a latch. Does nothing if that has been done.
     *
     * @param age lower for older latches
     */
    void set(LatchRecord latch, long age, boolean isEvictable) {
        String client = latch.client();
        TreeMap<Long, LockName> own = byClient.computeIfAbsent(client, any -> new TreeMap<>());
        shares.remove(new Share(own.size(), client));
        if (isEvictable) {
            own.put(age, latch.name());
        } else {
            own.remove(age);
        }
        if (own.isEmpty()) {
            byClient.remove(client);
        } else {
            shares.add(new Share(own.size(), client));
        }
    }

    /** Returns the latch to evict, or null if there is none. */
    @Nullable LockName next() {
        TreeMap<Long, LockName> own =
                shares.isEmpty() ? null : byClient.get(shares.last().client());
        return own == null ? null : own.firstEntry().getValue();
    }
}
