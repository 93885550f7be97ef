package io.raftlock.server.gateway;

import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.server.log.Leadership;

import java.util.List;

/** A node that follows n2, whose client port has the given address. */
public record Follower(String leaderAddress) implements GatewayNode {
    @Override
    public Leadership leadership() {
        return new Leadership("FOLLOWER", 1, false, "n2");
    }

    @Override
    public String addressOfOther(String memberId) {
        return leaderAddress;
    }

    @Override
    public ClientPort clientPort() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ClusterIdentity identity() {
        return new ClusterIdentity("locks", "own", true, "", List.of(), List.of());
    }
}
