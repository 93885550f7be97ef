package io.raftlock.server.api;

import io.netty.channel.Channel;
import io.raftlock.server.wire.FileDescriptors;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Limits the number of HTTP connections. At the limit, a new connection evicts an idle one, so idle
 * connections cannot lock callers out. Owned by the API's thread.
 */
final class Connections {
    private final int maxConnections;
    private final Set<Channel> openChannels = new HashSet<>();

    /** The idle connections, longest idle first. */
    private final SequencedSet<Channel> idleChannels = new LinkedHashSet<>();

    Connections(int maxConnections) {
        this.maxConnections = maxConnections;
    }

    /** Counts a new connection, or returns false if there is no room for it. */
    boolean admit(Channel channel) {
        if (openChannels.size() >= maxConnections || !FileDescriptors.Use.GATEWAY.admit(channel)) {
            if (idleChannels.isEmpty()) {
                return false;
            }
            Channel oldest = idleChannels.getFirst();
            forget(oldest);
            oldest.close();
        }
        openChannels.add(channel);
        channel.closeFuture().addListener(closed -> forget(channel));
        return true;
    }

    void markIdle(Channel channel) {
        if (openChannels.contains(channel)) {
            idleChannels.add(channel);
        }
    }

    void markBusy(Channel channel) {
        idleChannels.remove(channel);
    }

    private void forget(Channel channel) {
        openChannels.remove(channel);
        idleChannels.remove(channel);
    }
}
