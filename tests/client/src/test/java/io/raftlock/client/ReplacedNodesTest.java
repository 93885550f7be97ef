package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Nodes take the place of those that a client was started with. */
class ReplacedNodesTest extends SimulatedClient {

    private static String address(int node) {
        return "10.0.0." + (node + 1) + ":" + (node + 1);
    }

    /** Replaces the node by a new one, which is the fourth, the fifth and so on. */
    private void replace(int node) {
        int added = cluster.add(address(cluster.nodes.size()));
        server.setMembers(
                IntStream.rangeClosed(added - 2, added)
                        .mapToObj(ReplacedNodesTest::address)
                        .toArray(String[]::new));
        loop.advance(PERIOD);
        cluster.kill(node);
        loop.advance(Duration.ofSeconds(1));
        cluster.elect(node + 1);
        loop.advance(PERIOD);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionOutlivesAllNodesThatItsClientWasStartedWith(boolean hostsAreGone) {
        LockGrant grant = grant();
        SessionId session = session();
        for (int node = 0; node < 3; node++) {
            replace(node);
            cluster.nodes.get(node).unreachable = hostsAreGone;
        }
        assertThat(grant.isHeld()).isTrue();

        // Nobody names the next leader: the client has to know the other members.
        cluster.kill(3);
        loop.advance(Duration.ofSeconds(1));
        cluster.elect(5);
        loop.advance(Duration.ofSeconds(2));
        assertThat(grant.isHeld()).isTrue();
        assertThat(client.sessionState()).isEqualTo(SessionState.ACTIVE);
        assertThat(session()).isEqualTo(session);
        assertThat(server.isHeldBy(session, "k")).isTrue();
        assertThat(events).isEmpty();
    }

    @Test
    void afterItsSessionIsLostAClientOpensTheNextAtTheNewNodes() {
        grant();
        for (int node = 0; node < 3; node++) {
            replace(node);
        }
        cluster.fallSilent();
        loop.advance(TTL.multipliedBy(3));
        assertThat(client.sessionState()).isEqualTo(SessionState.LOST);
        cluster.speakAgain();
        CompletableFuture<LockGrant> next = client.lock("other").acquireAsync();
        assertThat(timeUntilDone(next, TTL)).isLessThan(Duration.ofSeconds(5));
        assertThat(valueOf(next).isHeld()).isTrue();
    }

    @Test
    void aClientWithoutASessionLearnsTheMembersToo() throws Exception {
        cluster.elect(0);
        cluster.add(address(3));
        server.setMembers(address(3));
        assertThat(thread.call(() -> client.describe("k"))).isEqualTo(Optional.empty());
        cluster.killAll();
        cluster.restart(3);
        cluster.elect(3);
        assertThat(thread.call(() -> client.describe("k"))).isEqualTo(Optional.empty());
        assertThat(cluster.count(Request.OpenSession.class)).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void membersThatThisClientCannotReachDoNotHoldUpTheSearch(long seed) {
        client = newClient(seed);
        lock = client.lock("k");
        for (int node = 3; node < 6; node++) {
            cluster.nodes.get(cluster.add(address(node))).unreachable = true;
        }
        server.setMembers(address(3), address(4), address(5));
        LockGrant grant = grant();
        loop.advance(PERIOD);
        cluster.kill(0);
        loop.advance(Duration.ofSeconds(1));
        cluster.elect(2);
        CompletableFuture<LockGrant> next = client.lock("other").acquireAsync();
        assertThat(timeUntilDone(next, TTL)).isLessThan(Duration.ofMillis(500));
        assertThat(grant.isHeld()).isTrue();
    }

    @Test
    void membersWithOtherAddressesThanTheConfiguredOnesAreFoundWhenThoseAreGone() {
        for (int node = 3; node < 6; node++) {
            cluster.add(address(node));
        }
        server.setMembers(address(3), address(4), address(5));
        LockGrant grant = grant();
        loop.advance(PERIOD);
        cluster.killAll();
        for (int node = 0; node < 3; node++) {
            cluster.nodes.get(node).unreachable = true;
            cluster.restart(node + 3);
        }
        cluster.elect(4);
        loop.advance(TTL);
        assertThat(grant.isHeld()).isTrue();
    }

    @Test
    void addressesThatAreNoneHarmNothing() {
        server.setMembers("", "\n:1", "no port", "a:b:c:1", "\u0000:7401", address(1));
        LockGrant grant = grant();
        loop.advance(PERIOD);
        cluster.kill(0);
        cluster.elect(1);
        loop.advance(TTL);
        assertThat(grant.isHeld()).isTrue();
        assertThat(cluster.connects).isSubsetOf(nodeAddresses());
    }

    private List<HostPort> nodeAddresses() {
        return cluster.nodes.stream().map(node -> node.address).toList();
    }
}
