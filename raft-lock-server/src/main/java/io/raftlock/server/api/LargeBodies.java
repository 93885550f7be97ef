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
    private final Set<Channel> uploads = new LinkedHashSet<>();

    void trackUpload(Channel channel) {
        if (uploads.add(channel) && uploads.size() > MAX_AT_ONCE) {
            Channel oldest = uploads.iterator().next();
            uploads.remove(oldest);
            oldest.close();
        }
    }

    void untrackUpload(Channel channel) {
        uploads.remove(channel);
    }
}
