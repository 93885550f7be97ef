package io.raftlock.server.api;

import io.netty.channel.Channel;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Bounds how many connections are amid a large body. The slowest makes room for a new one, so
 * unfinished bodies lock nobody out. Owned by the API's thread.
 */
final class LargeBodies {
    /** Any connection may send a body of up to this size. */
    static final int THRESHOLD_BYTES = 64 * 1024;

    static final int MAX_AT_ONCE = 32;

    /** The one that began first comes first. */
    private final Set<Channel> receiving = new LinkedHashSet<>();

    void receiving(Channel channel) {
        if (receiving.add(channel) && receiving.size() > MAX_AT_ONCE) {
            Channel slowest = receiving.iterator().next();
            receiving.remove(slowest);
            slowest.close();
        }
    }

    void ended(Channel channel) {
        receiving.remove(channel);
    }
}
