package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.metrics.Activity;
import io.raftlock.server.wire.Sockets;
import io.raftlock.testkit.cluster.ScriptedNode;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** How a follower forwards requests to the leader. */
class GatewayTest {

    private record Follower(String leaderAddress) implements ApiNode {
        @Override
        public Leadership leadership() {
            return new Leadership("FOLLOWER", 1, false, "n2");
        }

        @Override
        public String addressOfOther(String memberId) {
            return leaderAddress;
        }

        @Override
        public CompletableFuture<Response.ClusterView> cluster() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Activity activity(long afterMillis) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ClientPort clientPort() {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void aLeaderThatDoesNotAnswerIsNamedWithItsAddress() {
        EventLoopGroup threads = Sockets.loops(1, "gateway-test");
        try (ScriptedNode silent = new ScriptedNode(request -> Optional.empty())) {
            EventLoop loop = threads.next();
            ApiNode node = new Follower(silent.address());
            Gateway gateway =
                    new Gateway(loop, new Links(node, new Connector(loop, node, null), 1));
            HttpCaller caller = new HttpCaller("127.0.0.1", "", null, "");
            CompletableFuture<Response> answer =
                    CompletableFuture.completedFuture(new Request.DescribeCaller(""))
                            .thenComposeAsync(request -> gateway.ask(caller, request), loop);
            assertThatThrownBy(() -> answer.get(1, TimeUnit.MINUTES))
                    .hasMessageContaining(
                            "the leader n2 at its client address " + silent.address());
        } finally {
            Sockets.stop(threads).awaitUninterruptibly();
        }
    }
}
