package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.raftlock.server.tls.PlainPort;
import io.raftlock.server.wire.SocketWriter;

/**
 * Adds encryption and authentication to new connections, at the head of their pipelines. Called on
 * the event loop of the connection before any byte is sent or read.
 *
 * <p>A connection attempt does not wait for the handshake, because the handshake needs a response
 * from the peer, which may itself be waiting for this node. The handler that an implementation adds
 * must therefore buffer frames until the handshake is complete. If the handshake fails, the handler
 * must close the connection, which fails the calls on it.
 */
public interface TransportSecurity {
    /**
     * Neither encrypts nor authenticates: for tests, and for networks that only nodes can reach.
     */
    TransportSecurity PLAIN =
            new TransportSecurity() {
                @Override
                public void secureInbound(ChannelPipeline pipeline) {
                    pipeline.addLast(new PlainPort("raft port"));
                }

                @Override
                public void secureOutbound(ChannelPipeline pipeline, Endpoint peer) {}

                @Override
                public SocketWriter writer(Channel channel) {
                    // With nothing to encrypt, writes can bypass the pipeline.
                    return SocketWriter.past(channel);
                }
            };

    void secureInbound(ChannelPipeline pipeline);

    void secureOutbound(ChannelPipeline pipeline, Endpoint peer);

    /** Returns the writer for a connection that this object has secured. */
    default SocketWriter writer(Channel channel) {
        return SocketWriter.through(channel);
    }
}
