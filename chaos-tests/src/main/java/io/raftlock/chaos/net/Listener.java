package io.raftlock.chaos.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;

/**
 * The socket at which one caller reaches one port of a node. While it is closed, the kernel refuses
 * that caller. Owned by the network's thread.
 */
final class Listener {
    private final Link link;
    private final ServerBootstrap bootstrap;
    private final SocketAddress address;
    private @Nullable Channel channel;

    Listener(Link link, ServerBootstrap bootstrap, SocketAddress address) {
        this.link = link;
        this.bootstrap = bootstrap;
        this.address = address;
    }

    /** Returns the link from the caller to the node. */
    Link link() {
        return link;
    }

    /**
     * Listens, unless it does already.
     *
     * @throws IOException if the address is taken
     */
    void open(Duration bound) throws IOException {
        if (channel == null) {
            ChannelFuture binding = bootstrap.bind(address);
            if (!binding.awaitUninterruptibly(bound.toMillis()) || !binding.isSuccess()) {
                throw new IOException("cannot listen on " + address, binding.cause());
            }
            channel = binding.channel();
        }
    }

    /** Stops listening. Accepted connections stay. */
    void close(Duration bound) {
        if (channel != null) {
            channel.close().awaitUninterruptibly(bound.toMillis());
            channel = null;
        }
    }
}
