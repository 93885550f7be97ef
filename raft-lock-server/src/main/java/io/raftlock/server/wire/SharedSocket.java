package io.raftlock.server.wire;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

import java.nio.channels.SocketChannel;
import java.util.List;

/**
 * A channel whose socket a {@link SocketWriter} may use from any thread. Several threads can safely
 * write to and close a JDK socket. With Netty's native channels they cannot: after a close, the
 * same file descriptor may already belong to another file.
 */
final class SharedSocket extends NioSocketChannel {
    SharedSocket() {}

    private SharedSocket(Channel parent, SocketChannel socket) {
        super(parent, socket);
    }

    SocketChannel socket() {
        return javaChannel();
    }

    /** A server channel that accepts connections as {@link SharedSocket}s. */
    static final class Server extends NioServerSocketChannel {
        @Override
        protected int doReadMessages(List<Object> accepted) throws Exception {
            SocketChannel socket = javaChannel().accept();
            if (socket == null) {
                return 0;
            }
            accepted.add(new SharedSocket(this, socket));
            return 1;
        }
    }
}
