package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.GroupSettings;
import io.raftlock.server.raft.transport.NettyRpcServer;
import io.raftlock.server.raft.transport.TransportSettings;

import java.io.IOException;
import java.net.BindException;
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
        } catch (BindException portInUse) {
            throw new NodeStartException(
                    ("the Raft port %s:%d is in use: stop the other process, or give this "
                                    + "node another port in all configurations")
                            .formatted(host, self.raftPort()),
                    portInUse);
        } catch (IOException failure) {
            throw new NodeStartException(
                    "the Raft port cannot be opened: %s".formatted(failure.getMessage()), failure);
        }
    }
}
