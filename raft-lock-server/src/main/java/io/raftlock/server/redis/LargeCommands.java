package io.raftlock.server.redis;

import io.netty.channel.Channel;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the connections that have sent a part of a large command. At the limit, the one that began
 * first is closed, so that stalled senders cannot keep others from renewing their locks.
 */
final class LargeCommands {
    private final int limit;
    private final Set<Channel> senders = new LinkedHashSet<>();

    LargeCommands(int limit) {
        this.limit = limit;
    }

    void begin(Channel sender) {
        senders.add(sender);
        if (senders.size() > limit) {
            Channel oldest = senders.iterator().next();
            end(oldest);
            RedisConnection.CLOSE_LOG.close(oldest, "it was too slow to send a large command");
        }
    }

    void end(Channel sender) {
        senders.remove(sender);
    }
}
