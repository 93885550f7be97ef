package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Request;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A leader that stops responding, or responds slowly, without closing its connections. */
class SilentLeaderTest extends SimulatedClient {
    private LockGrant held;

    /** Makes node 0 the leader, known to the client under its advertised address. */
    @BeforeEach
    void connect() {
        held = grant();
        for (int node : new int[] {1, 0}) {
            cluster.elect(node);
            loop.advance(TTL);
        }
        cluster.connects.clear();
    }

    @ParameterizedTest
    @CsvSource({"1, 300", "2, 300", "1, 850", "2, 850"})
    void theSuccessorIsUsedAsSoonAsItIsAnnounced(int successor, long electionMillis) {
        cluster.nodes.get(0).silent = true;
        CompletableFuture<LockGrant> other = client.lock("other").acquireAsync();
        loop.advance(Duration.ofMillis(electionMillis));

        elect(successor);

        assertThat(timeUntilDone(other, TTL)).isLessThan(Duration.ofMillis(30));
        assertThat(valueOf(other).isHeld()).isTrue();
        assertThat(held.isHeld()).isTrue();
        loop.advance(TTL);
        assertThat(cluster.nodes.get(0).connections).isEmpty();
        assertThat(cluster.connections()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aSuccessorThatWasElectedWhileTheClientWasIdleIsFound(int successor) {
        cluster.nodes.get(0).silent = true;
        elect(successor);

        assertThat(timeUntilDone(client.lock("other").acquireAsync(), TTL))
                .isLessThan(Duration.ofMillis(200));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aFollowerThatIsUnreachableTooIsPassedOver(int unreachable) {
        cluster.nodes.get(0).silent = true;
        cluster.nodes.get(unreachable).unreachable = true;
        CompletableFuture<LockGrant> other = client.lock("other").acquireAsync();
        loop.advance(Duration.ofMillis(850));

        elect(3 - unreachable);

        assertThat(timeUntilDone(other, TTL)).isLessThan(Duration.ofMillis(30));
    }

    @Test
    void aSlowLeaderIsKeptAndCostsNoConnection() {
        long attaches = cluster.count(Request.Attach.class);

        acquireFromSlowLeader();

        assertThat(cluster.connects).isEmpty();
        assertThat(cluster.count(Request.Describe.class)).as("requests that need a right").isZero();
        assertThat(cluster.count(Request.Attach.class)).isEqualTo(attaches);
        loop.advance(TTL);
        assertThat(cluster.connections()).isEqualTo(2);
    }

    @Test
    void followersThatRefuseConnectionsAreTriedWithBackoff() {
        cluster.kill(1);
        cluster.kill(2);

        acquireFromSlowLeader();

        assertThat(cluster.connects).hasSizeBetween(2, 15);
    }

    @Test
    void aFollowerWithOutdatedNewsDoesNotKeepTheClientFromASlowLeader() {
        cluster.nodes.get(1).hint = cluster.nodes.get(2).address.toString();

        acquireFromSlowLeader();

        assertThat(held.isHeld()).isTrue();
    }

    /** Acquires locks for 20 s, each of which the leader grants after 400 ms. */
    private void acquireFromSlowLeader() {
        cluster.extraNanos = request -> request instanceof Request.Numbered ? 400_000_000 : 0;
        for (int i = 0; i < 50; i++) {
            assertThat(timeUntilDone(client.lock("slow/" + i).acquireAsync(), TTL))
                    .isLessThan(Duration.ofSeconds(1));
        }
    }

    private void elect(int node) {
        cluster.elect(node);
        cluster.nodes.forEach(ScriptedCluster.Node::nameLeader);
    }
}
