package io.raftlock.server.raft.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.NioEventLoopGroup;
import io.raftlock.server.wire.Sockets;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Assigns each connection to the first of the event loops with the fewest connections. With Netty's
 * round-robin, reconnects would start every thread, and could put a peer's heartbeats on the same
 * loop as its entries.
 */
@SuppressWarnings("deprecation") // The superclass's replacement is not in Netty 4.1.
final class InboundLoops extends NioEventLoopGroup {
    private final Map<EventLoop, Integer> connections = new LinkedHashMap<>();

    InboundLoops(int count) {
        super(count, Sockets.loopThreads("raft-in"));
        forEach(loop -> connections.put((EventLoop) loop, 0));
    }

    @Override
    public ChannelFuture register(Channel channel) {
        EventLoop loop = assign();
        channel.closeFuture().addListener(closed -> release(loop));
        return loop.register(channel);
    }

    private synchronized EventLoop assign() {
        EventLoop loop =
                Collections.min(connections.entrySet(), Map.Entry.comparingByValue()).getKey();
        connections.merge(loop, 1, Integer::sum);
        return loop;
    }

    private synchronized void release(EventLoop loop) {
        connections.merge(loop, -1, Integer::sum);
    }
}
