package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses the latch to evict: the oldest one of the client with the most evictable latches. This
 * way, a client that keeps creating latches and counting them down to zero causes its own latches
 * to be evicted, rather than those of other clients.
 */
final class EvictionOrder {
    private record ClientCount(int latches, String client) {}

    private final LinkedHashMap<String, TreeMap<Long, LockName>> byClient = new LinkedHashMap<>();
    private final TreeSet<ClientCount> counts =
            new TreeSet<>(
                    Comparator.comparingInt(ClientCount::latches)
                            .thenComparing(ClientCount::client));

    /**
     * Adds a latch to the eviction candidates, or removes it from them. Idempotent.
     *
     * @param sequence lower for older latches
     */
    void setEvictable(LatchRecord latch, long sequence, boolean isEvictable) {
        String client = latch.client();
        TreeMap<Long, LockName> clientLatches =
                byClient.computeIfAbsent(client, any -> new TreeMap<>());
        counts.remove(new ClientCount(clientLatches.size(), client));
        if (isEvictable) {
            clientLatches.put(sequence, latch.name());
        } else {
            clientLatches.remove(sequence);
        }
        if (clientLatches.isEmpty()) {
            byClient.remove(client);
        } else {
            counts.add(new ClientCount(clientLatches.size(), client));
        }
    }

    /** Returns the latch to evict, or null if there is none. */
    @Nullable LockName nextVictim() {
        TreeMap<Long, LockName> clientLatches =
                counts.isEmpty() ? null : byClient.get(counts.last().client());
        return clientLatches == null ? null : clientLatches.firstEntry().getValue();
    }
}
