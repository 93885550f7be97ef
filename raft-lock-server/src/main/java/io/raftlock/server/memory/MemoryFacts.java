package io.raftlock.server.memory;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.format.StateDigest;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.net.Administration;
import io.raftlock.server.net.NodeFacts;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports the address, status and members of an in-memory node, and refuses all {@linkplain
 * Administration administrative} requests.
 */
final class MemoryFacts implements NodeFacts, Administration {
    private final String address;
    private final ReplicatedLog log;

    MemoryFacts(String address, ReplicatedLog log) {
        this.address = address;
        this.log = log;
    }

    @Override
    public String nodeId() {
        return MemoryLog.MEMBER;
    }

    @Override
    public String ownAddress() {
        return address;
    }

    @Override
    public String addressOfOther(String memberId) {
        return "";
    }

    /** Accepts any TTL that the protocol allows, as a real node can be configured to do. */
    @Override
    public Optional<String> objectionToTtl(long ttlMillis) {
        return Optional.empty();
    }

    @Override
    public void status(Consumer<Response> answer) {
        Leadership leadership = log.leadership();
        Snapshot state = log.read(LockStateMachine::snapshot);
        answer.accept(
                new Response.NodeStatus(
                        MemoryLog.MEMBER,
                        leadership.role(),
                        leadership.term(),
                        leadership.leaderId(),
                        state.appliedIndex(),
                        StateDigest.of(state),
                        state.sessions().size(),
                        state.locks().size(),
                        state.locks().stream().mapToInt(lock -> lock.waiters().size()).sum()));
    }

    @Override
    public void members(Consumer<Response> answer) {
        answer.accept(new Response.Members(address, log.memberAddresses()));
    }

    @Override
    public void handle(Request request, Consumer<Response> answer) {
        answer.accept(
                new Response.Refused(
                        ErrorCode.DENIED,
                        "an in-memory node does not support administrative requests"));
    }
}
