package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.raftlock.server.tls.TlsLinks;
import io.raftlock.server.tls.TlsPort;

/** Secures all connections between nodes with mutual TLS. */
public record TlsTransport(TlsPort port, TlsLinks links) implements TransportSecurity {
    @Override
    public void secureInbound(ChannelPipeline pipeline) {
        ChannelHandler handshakeHandler = port.entrance(PlaintextRejector::install);
        pipeline.addLast(handshakeHandler);
    }

    @Override
    public void secureOutbound(ChannelPipeline pipeline, Endpoint peer) {
        links.secure(pipeline, peer.getIp(), peer.getPort());
    }
}
