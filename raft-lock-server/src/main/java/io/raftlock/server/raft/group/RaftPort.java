package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.GroupSettings;
import io.raftlock.server.raft.transport.NettyRpcServer;
import io.raftlock.server.raft.transport.TransportSettings;
import io.raftlock.server.wire.BindFailure;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;

/** Opens the port on which a node listens to its peers. */
final class RaftPort {
    private RaftPort() {}

    /** Binds the port; the server does not serve requests yet. */
    static NettyRpcServer open(
            GroupSettings settings, TransportSettings transport, Executor rpcExecutor)
            throws NodeStartException {
        Member self = settings.self();
        String bindHost = settings.network().bindHost();
        String host = bindHost.isEmpty() ? self.raftHost() : bindHost;
        NettyRpcServer server =
                NettyRpcServer.forRaft(new Endpoint(host, self.raftPort()), transport, rpcExecutor);
        try {
            server.bind();
            return server;
        } catch (BindException failure) {
            InetSocketAddress address = new InetSocketAddress(host, self.raftPort());
            String problem =
                    BindFailure.isAssigned(address)
                            ? "is in use: stop the other process, or give this node another port in"
                                    + " all configurations"
                            : "cannot be opened: " + BindFailure.remedy(address);
            throw new NodeStartException(
                    "the Raft port %s:%s %s".formatted(host, self.raftPort(), problem), failure);
        } catch (IOException failure) {
            throw new NodeStartException(
                    "the Raft port cannot be opened: %s".formatted(failure.getMessage()), failure);
        }
    }
}
