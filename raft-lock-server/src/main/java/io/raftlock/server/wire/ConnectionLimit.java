package io.raftlock.server.wire;

import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Bounds the connections of a port, so that strangers cannot lock others out. A caller is a
 * stranger until the port trusts it. When the port is full, a new connection evicts the oldest
 * stranger of the host that has the most. For use by any thread.
 */
public final class ConnectionLimit {
    /** Time for a handshake. Without it, callers of one host could evict each other for ever. */
    static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Place(Channel channel, String host, long sinceNanos) {}

    private final int most;
    private final ConnectionLog log;
    private final Predicate<Channel> hasDescriptor;
    private final Map<Channel, Place> places = new HashMap<>();

    /** By host, the oldest first. No set is empty. */
    private final Map<String, Set<Place>> strangers = new HashMap<>();

    public ConnectionLimit(int most, ConnectionLog log) {
        this(most, log, channel -> true);
    }

    /** Creates a limit that is also reached when there is no file descriptor to spare. */
    public ConnectionLimit(int most, ConnectionLog log, Predicate<Channel> hasDescriptor) {
        this.hasDescriptor = hasDescriptor;
        this.most = most;
        this.log = log;
    }

    /** Counts a new connection until it is closed, or returns false if there is no room for it. */
    public boolean admit(Channel channel, long nowNanos) {
        Place place = new Place(channel, hostOf(channel), nowNanos);
        Place evicted = null;
        synchronized (this) {
            if (places.size() == most || !hasDescriptor.test(channel)) {
                evicted = victimOf(place);
                if (evicted == null) {
                    return false;
                }
                forget(evicted.channel());
            }
            places.put(channel, place);
            strangers.computeIfAbsent(place.host(), host -> new LinkedHashSet<>()).add(place);
        }
        channel.closeFuture().addListener(closed -> forget(channel));
        if (evicted != null) {
            log.close(
                    evicted.channel(),
                    "all %d connections are in use, and this one is unauthenticated"
                            .formatted(count()));
        }
        return true;
    }

    /** The caller has shown who it is: its connection is never evicted. */
    public synchronized void trust(Channel channel) {
        removeStranger(places.get(channel));
    }

    /** Returns how many connections are open. */
    public synchronized int count() {
        return places.size();
    }

    private synchronized void forget(Channel channel) {
        removeStranger(places.remove(channel));
    }

    private void removeStranger(@Nullable Place place) {
        if (place != null) {
            strangers.computeIfPresent(
                    place.host(),
                    (host, all) -> {
                        all.remove(place);
                        return all.isEmpty() ? null : all;
                    });
        }
    }

    private @Nullable Place victimOf(Place newcomer) {
        long nowNanos = newcomer.sinceNanos();
        Set<Place> crowd =
                strangers.values().stream()
                        .max(
                                Comparator.<Set<Place>>comparingInt(Set::size)
                                        .thenComparingLong(
                                                all -> nowNanos - oldest(all).sinceNanos()))
                        .orElse(null);
        if (crowd == null) {
            return null;
        }
        int ofNewcomer = strangers.getOrDefault(newcomer.host(), Set.of()).size() + 1;
        Place oldest = oldest(crowd);
        return crowd.size() > ofNewcomer || nowNanos - oldest.sinceNanos() >= GRACE_NANOS
                ? oldest
                : null;
    }

    private static Place oldest(Set<Place> ofHost) {
        return ofHost.iterator().next();
    }

    private static String hostOf(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getHostString()
                : "";
    }
}
