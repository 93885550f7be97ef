package io.raftlock.server.gateway;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The links of one gateway, and the timer that drives them while there are any. Owned by the
 * gateway's thread.
 *
 * @param <K> what the requests that share a link have in common
 */
public final class Links<K, L extends Link> {
    private static final long TICK_MILLIS = 20;

    private final GatewayPlatform platform;
    private final int maxLinks;

    /** Least recently used first. */
    private final Map<K, L> links = new LinkedHashMap<>(16, 0.75f, true);

    private boolean isTicking;

    public Links(GatewayPlatform platform, int maxLinks) {
        this.platform = platform;
        this.maxLinks = maxLinks;
    }

    /** Returns how many links a gateway may have, so that they need little of the leader's heap. */
    public static int maxFor(int maxConnections) {
        return Math.max(1, maxConnections / 10);
    }

    /** Returns the link for immediate use, or null if there is no room for another. */
    public @Nullable L get(K key, Function<K, L> factory) {
        if (!links.containsKey(key) && links.size() >= maxLinks && !evictOne()) {
            return null;
        }
        if (!isTicking) {
            isTicking = true;
            platform.schedule(this::tick, TICK_MILLIS);
        }
        return links.computeIfAbsent(key, factory);
    }

    /** Returns the key's {@link Link#unsentCalls}, without creating a link. */
    public int unsentCalls(K key) {
        L link = links.get(key);
        return link == null ? 0 : link.unsentCalls();
    }

    public List<L> all() {
        return List.copyOf(links.values());
    }

    private boolean evictOne() {
        Optional<L> idle =
                links.values().stream()
                        .filter(Link::isIdle)
                        .findFirst()
                        .or(() -> links.values().stream().filter(Link::isEvictable).findFirst());
        idle.ifPresent(this::remove);
        return idle.isPresent();
    }

    private void remove(L link) {
        links.values().remove(link);
        link.close();
    }

    private void tick() {
        long nowNanos = platform.nanoTime();
        try {
            for (L link : all()) {
                if (!link.tick(nowNanos)) {
                    remove(link);
                }
            }
        } finally {
            isTicking = !links.isEmpty();
            if (isTicking) {
                platform.schedule(this::tick, TICK_MILLIS);
            }
        }
    }
}
