package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.option.NodeOptions;

/**
 * Node options with the settings of the transport. JRaft has one transport factory per JVM and
 * passes it only a node's options, so those options must carry the node's transport settings.
 */
public final class TransportNodeOptions extends NodeOptions {
    private final TransportSettings transport;

    public TransportNodeOptions(TransportSettings transport) {
        this.transport = transport;
    }

    TransportSettings transport() {
        return transport;
    }
}
