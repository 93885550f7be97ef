package io.raftlock.server;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.net.ClientListener;
import io.raftlock.server.net.NodeFacts;
import io.raftlock.server.redis.RedisNode;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The parts of a node that its gateways (the HTTP API and the Redis port) use. */
record NodeForGateways(ReplicatedLog log, NodeFacts facts, ClientListener clients)
        implements RedisNode {
    @Override
    public Leadership leadership() {
        return log.leadership();
    }

    /** Returns the client address of another member; empty for this node or an unknown member. */
    @Override
    public String addressOfOther(String memberId) {
        return facts.addressOfOther(memberId);
    }

    @Override
    public ClientPort clientPort() {
        return clients::adopt;
    }

    @Override
    public ClusterIdentity identity() {
        return facts.identity();
    }

    @Override
    public boolean mayAcquire(@Nullable String user, LockName name) {
        return log.permits(state -> state.keyReads().mayUse(user, name));
    }

    @Override
    public List<String> otherAddresses() {
        return log.read(LockStateMachine::membership).voters().stream()
                .map(voter -> addressOfOther(voter.id()))
                .filter(address -> !address.isEmpty())
                .toList();
    }

    @Override
    public boolean allowsAnonymous() {
        return log.permits(
                state ->
                        state.membership().isKnown()
                                && state.access().find(User.ANYONE.id()) != null);
    }
}
