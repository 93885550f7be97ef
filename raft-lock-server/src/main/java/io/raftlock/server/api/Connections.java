package io.raftlock.server.api;

import io.netty.channel.Channel;
import io.raftlock.server.wire.FileDescriptors;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Bounds the HTTP connections. Idle ones make room for new ones, so they lock nobody out. Owned by
 * the API's thread.
 */
final class Connections {
    private final int most;
    private final Set<Channel> open = new HashSet<>();

    /** The one that has been idle for longest comes first. */
    private final Set<Channel> idle = new LinkedHashSet<>();

    Connections(int most) {
        this.most = most;
    }

    /** Counts a new connection, or returns false if there is no room for it. */
    boolean admit(Channel channel) {
        if (open.size() >= most || !FileDescriptors.Use.GATEWAY.admit(channel)) {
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

    void idle(Channel channel) {
        if (open.contains(channel)) {
            idle.add(channel);
        }
    }

    void busy(Channel channel) {
        idle.remove(channel);
    }

    private void forget(Channel channel) {
        open.remove(channel);
        idle.remove(channel);
    }
}
