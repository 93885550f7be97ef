package io.raftlock.server.api;

import io.netty.channel.Channel;
import io.raftlock.server.wire.FileDescriptors;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the number of HTTP connections. Idle ones are evicted for new ones, so they cannot lock
 * callers out. Owned by the API's thread.
 */
final class Connections {
    private final int maxConnections;
    private final Set<Channel> open = new HashSet<>();

    /** The idle connections, longest idle first. */
    private final Set<Channel> idle = new LinkedHashSet<>();

    Connections(int maxConnections) {
        this.maxConnections = maxConnections;
    }

    /** Counts a new connection, or returns false if there is no room for it. */
    boolean admit(Channel channel) {
        if (open.size() >= maxConnections || !FileDescriptors.Use.GATEWAY.admit(channel)) {
            if (idle.isEmpty()) {
                return false;
            }
            Channel oldest = idle.iterator().next();
            forget(oldest);
            oldest.close();
        }
        open.add(channel);
        channel.closeFuture().addListener(closed -> forget(channel));
        return true;
    }

    void markIdle(Channel channel) {
        if (open.contains(channel)) {
            idle.add(channel);
        }
    }

    void markBusy(Channel channel) {
        idle.remove(channel);
    }

    private void forget(Channel channel) {
        open.remove(channel);
        idle.remove(channel);
    }
}
