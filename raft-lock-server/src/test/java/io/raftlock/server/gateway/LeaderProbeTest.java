package io.raftlock.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

class LeaderProbeTest {
    private final AtomicInteger handshakes = new AtomicInteger();

    /** Returns a node that answers nothing but the handshake. */
    private ScriptedNode greeting(Response greeting) {
        return new ScriptedNode(
                request -> {
                    if (!(request instanceof Request.Hello)) {
                        return Optional.empty();
                    }
                    handshakes.incrementAndGet();
                    return Optional.of(greeting);
                });
    }

    private static LeaderProbe probe(ScriptedNode leader) {
        LeaderProbe probe = new LeaderProbe(new Follower(leader.address()), null);
        probe.start();
        return probe;
    }

    private void assertStaysInContact(Response greeting) {
        try (ScriptedNode leader = greeting(greeting);
                LeaderProbe probe = probe(leader)) {
            Set<Long> answers = new HashSet<>();
            Await.until(
                    "the leader has answered twice",
                    Patience.LONG,
                    () -> {
                        probe.lastAnswerNanos("n2").ifPresent(answers::add);
                        return answers.size() >= 2;
                    });
            assertThat(probe.lastAnswerNanos("n3")).isEmpty();
        }
    }

    @Test
    void aLeaderThatIsTooOldForTheQuestionIsInContact() {
        assertStaysInContact(new Response.Welcome(2, "n2"));
    }

    @Test
    void aLeaderWhosePortIsFullIsInContact() {
        assertStaysInContact(new Response.Refused(ErrorCode.BUSY, "the port is full"));
    }

    @Test
    void anotherNodeAtTheLeadersAddressIsNoContact() {
        try (ScriptedNode other = greeting(new Response.Welcome(2, "n3"));
                LeaderProbe probe = probe(other)) {
            Await.until("it has dialled again", Patience.LONG, () -> handshakes.get() >= 2);
            assertThat(probe.lastAnswerNanos("n2")).isEmpty();
        }
    }
}
