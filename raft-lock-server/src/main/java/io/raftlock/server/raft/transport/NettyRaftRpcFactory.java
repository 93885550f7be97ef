package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.Utils;

import org.jspecify.annotations.Nullable;

/**
 * Makes JRaft use this transport instead of its default, Bolt. JRaft's service loader picks this
 * class because it has the higher priority.
 */
@SPI(priority = 10)
public final class NettyRaftRpcFactory implements RaftRpcFactory {
    private static final ClientConfig DEFAULT_CONFIG =
            new ClientConfig(
                    TransportSettings.plain(new Endpoint(Utils.IP_ANY, 0)),
                    new RpcOptions().getRpcConnectTimeoutMs());

    /**
     * Carries a node's settings from {@link #defaultJRaftClientConfigHelper} to {@link
     * #createRpcClient}.
     */
    private record ClientConfig(TransportSettings settings, int connectTimeoutMillis)
            implements ConfigHelper<RpcClient> {
        @Override
        public void config(RpcClient client) {}
    }

    /** Not needed: the codec knows its message types. */
    @Override
    public void registerProtobufSerializer(String className, Object... args) {}

    @Override
    public ConfigHelper<RpcClient> defaultJRaftClientConfigHelper(RpcOptions opts) {
        TransportSettings settings =
                opts instanceof TransportNodeOptions node
                        ? node.transport()
                        : DEFAULT_CONFIG.settings();
        return new ClientConfig(settings, opts.getRpcConnectTimeoutMs());
    }

    @Override
    public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
        ClientConfig config =
                helper instanceof ClientConfig clientConfig ? clientConfig : DEFAULT_CONFIG;
        NettyRpcClient client =
                new NettyRpcClient(config.settings(), config.connectTimeoutMillis());
        if (helper != null) {
            helper.config(client);
        }
        return client;
    }

    @Override
    public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
        NettyRpcServer server = new NettyRpcServer(endpoint, TransportSecurity.PLAIN);
        if (helper != null) {
            helper.config(server);
        }
        return server;
    }

    /**
     * Returns false, regardless of RaftOptions. If replication were pipelined, the engine's own
     * threads would have to handle append requests, and after a connection is reset, a node could
     * be unresponsive for 15 s while those threads stop.
     */
    @Override
    public boolean isReplicatorPipelineEnabled() {
        return false;
    }
}
