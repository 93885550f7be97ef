package io.raftlock.server;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.net.FrontEnd;
import io.raftlock.server.net.NodeFacts;
import io.raftlock.server.redis.RedisNode;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The parts of a node that its gateways (the HTTP API and the Redis port) use. */
record NodeForGateways(ReplicatedLog log, NodeFacts facts, FrontEnd frontEnd) implements RedisNode {
    @Override
    public Leadership leadership() {
        return log.leadership();
    }

    @Override
    public String addressOfOther(String memberId) {
        return facts.addressOfOther(memberId);
    }

    @Override
    public boolean mayAcquire(@Nullable String user, LockName name) {
        return refusal() == null && log.permits(state -> state.keyReads().mayUse(user, name));
    }

    @Override
    public @Nullable Response refusal() {
        if (!facts.isClosed() || !log.read(state -> state.access().isEmpty())) {
            return null;
        }
        return log.permits(state -> state.access().isEmpty())
                ? new Response.Refused(ErrorCode.DENIED, FrontEnd.NO_USERS)
                : new Response.NotLeader("");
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
        return refusal() == null
                && log.permits(
                        state ->
                                state.membership().isKnown()
                                        && state.access().find(User.ANYONE.id()) != null);
    }
}
