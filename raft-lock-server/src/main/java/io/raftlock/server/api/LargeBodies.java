package io.raftlock.server.api;

import io.netty.channel.Channel;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits how many connections may be receiving a large body. The oldest upload is evicted for a new
 * one, so unfinished uploads cannot lock callers out. Owned by the API's thread.
 */
final class LargeBodies {
    /** Any connection may send a body of up to this size. */
    static final int THRESHOLD_BYTES = 64 * 1024;

    static final int MAX_AT_ONCE = 32;

    /** The uploads in progress, oldest first. */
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
