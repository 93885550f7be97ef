package io.raftlock.server.net;

import io.raftlock.protocol.Response;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Facts of a leader n1, which knows a node n2. */
final class FakeFacts implements NodeFacts {
    @Override
    public String nodeId() {
        return "n1";
    }

    @Override
    public String ownAddress() {
        return "127.0.0.1:7401";
    }

    @Override
    public String addressOfOther(String memberId) {
        return memberId.equals("n2") ? "127.0.0.1:7402" : "";
    }

    @Override
    public Optional<String> objectionToTtl(long ttlMillis) {
        return ttlMillis <= 60_000 ? Optional.empty() : Optional.of("at most a minute");
    }

    @Override
    public void status(Consumer<Response> answer) {
        answer.accept(new Response.NodeStatus("n1", "LEADER", 1, "n1", 0, "", 0, 0, 0));
    }

    @Override
    public void members(Consumer<Response> answer) {
        answer.accept(new Response.Members("127.0.0.1:7101", List.of("127.0.0.1:7101")));
    }
}
