package io.raftlock.server.wire;

import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Limits the connections of a port so that untrusted callers cannot lock others out. A connection
 * is untrusted until {@link #trust} is called. When the port is full, a new connection evicts the
 * oldest untrusted connection of the host with the most untrusted connections, or else the newest
 * spare. For use by any thread.
 */
public final class ConnectionLimit {
    /**
     * How long a new connection is normally protected from eviction, so that it can complete its
     * handshake. Without this allowance, callers on one host could evict each other forever.
     */
    static final long HANDSHAKE_ALLOWANCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Slot(Channel channel, String host, long acceptedNanos, long number) {}

    private final int maxConnections;
    private final ConnectionLog log;
    private final Predicate<Channel> hasDescriptor;
    private final Map<Channel, Slot> slots = new HashMap<>();

    /** Untrusted connections by host, oldest first. No set is empty. */
    private final Map<String, SequencedSet<Slot>> untrustedByHost = new HashMap<>();

    /**
     * The spares, by the order of their admission. The newest is evicted first, so that clients
     * that return for a spare displace each other and back off, while the others keep theirs.
     */
    private final NavigableSet<Slot> spares = new TreeSet<>(Comparator.comparingLong(Slot::number));

    private long admitted;

    public ConnectionLimit(int maxConnections, ConnectionLog log) {
        this(maxConnections, log, channel -> true);
    }

    /**
     * Creates a limit that also treats the port as full when {@code hasDescriptor} reports that no
     * file descriptor can be spared for a new connection.
     */
    public ConnectionLimit(
            int maxConnections, ConnectionLog log, Predicate<Channel> hasDescriptor) {
        this.hasDescriptor = hasDescriptor;
        this.maxConnections = maxConnections;
        this.log = log;
    }

    /** Counts a new connection until it is closed, or returns false if there is no room for it. */
    public boolean admit(Channel channel, long nowNanos) {
        String host = hostOf(channel);
        Slot victim = null;
        boolean isSpare = false;
        synchronized (this) {
            Slot slot = new Slot(channel, host, nowNanos, ++admitted);
            if (slots.size() == maxConnections || !hasDescriptor.test(channel)) {
                victim = chooseVictim(slot);
                if (victim == null) {
                    victim = spares.pollLast();
                    isSpare = true;
                }
                if (victim == null) {
                    return false;
                }
                forget(victim.channel());
            }
            slots.put(channel, slot);
            untrustedByHost.computeIfAbsent(host, same -> new LinkedHashSet<>()).add(slot);
        }
        channel.closeFuture().addListener(closed -> forget(channel));
        if (victim != null) {
            log.close(
                    victim.channel(),
                    "all %s connections are in use, and this one is %s"
                            .formatted(count(), isSpare ? "a spare" : "unauthenticated"));
        }
        return true;
    }

    /** Exempts the connection from eviction, once its caller has authenticated. */
    public synchronized void trust(Channel channel) {
        removeUntrusted(slots.get(channel));
    }

    /** Sets whether the connection's client can do without it. */
    public synchronized void setSpare(Channel channel, boolean isSpare) {
        Slot slot = slots.get(channel);
        if (slot != null && isSpare) {
            spares.add(slot);
        } else if (slot != null) {
            spares.remove(slot);
        }
    }

    /** Returns how many connections are open. */
    public synchronized int count() {
        return slots.size();
    }

    private synchronized void forget(Channel channel) {
        setSpare(channel, false);
        removeUntrusted(slots.remove(channel));
    }

    private void removeUntrusted(@Nullable Slot slot) {
        if (slot != null) {
            untrustedByHost.computeIfPresent(
                    slot.host(),
                    (host, hostSlots) -> {
                        hostSlots.remove(slot);
                        return hostSlots.isEmpty() ? null : hostSlots;
                    });
        }
    }

    /**
     * Returns the connection to evict, or null if there is none. A connection that is still within
     * its handshake allowance is evicted only if its host has more untrusted connections than the
     * newcomer's host would have.
     */
    private @Nullable Slot chooseVictim(Slot newcomer) {
        long nowNanos = newcomer.acceptedNanos();
        SequencedSet<Slot> largestGroup =
                untrustedByHost.values().stream()
                        .max(
                                Comparator.<SequencedSet<Slot>>comparingInt(Set::size)
                                        .thenComparingLong(
                                                hostSlots ->
                                                        nowNanos
                                                                - hostSlots
                                                                        .getFirst()
                                                                        .acceptedNanos()))
                        .orElse(null);
        if (largestGroup == null) {
            return null;
        }
        int newcomerGroupSize =
                untrustedByHost.getOrDefault(newcomer.host(), Collections.emptySortedSet()).size()
                        + 1;
        Slot oldest = largestGroup.getFirst();
        return largestGroup.size() > newcomerGroupSize
                        || nowNanos - oldest.acceptedNanos() >= HANDSHAKE_ALLOWANCE_NANOS
                ? oldest
                : null;
    }

    private static String hostOf(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getHostString()
                : "";
    }
}
