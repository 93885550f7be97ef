package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses the latch to evict: the oldest one of the client with the most evictable latches. A
 * client that keeps opening latches thus does not displace those of other clients.
 */
final class EvictionOrder {
    private record Share(int latches, String client) {}

    private final LinkedHashMap<String, TreeMap<Long, LockName>> byClient = new LinkedHashMap<>();
    private final TreeSet<Share> shares =
            new TreeSet<>(Comparator.comparingInt(Share::latches).thenComparing(Share::client));

    /**
     * Adds or removes a latch. Idempotent.
     *
     * @param sequence lower for older latches
     */
    void set(LatchRecord latch, long sequence, boolean isEvictable) {
        String client = latch.client();
        TreeMap<Long, LockName> own = byClient.computeIfAbsent(client, any -> new TreeMap<>());
        shares.remove(new Share(own.size(), client));
        if (isEvictable) {
            own.put(sequence, latch.name());
        } else {
            own.remove(sequence);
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
