package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;

import io.raftlock.client.internal.link.Transport;
import io.raftlock.connection.Handshake;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A client chooses one cluster, and leaves it only for the cluster that has replaced it. */
class ClusterIdentityTest extends SimulatedClient {
    private static final String NAME = "raft-lock";
    private static final String OWN = "00000000-0000-0000-0000-00000000000a";
    private static final String OTHER = "00000000-0000-0000-0000-000000000002";

    @RegisterExtension final CaughtLog log = new CaughtLog("ClientCore", Level.WARN);

    @BeforeEach
    void nameTheCluster() {
        for (int node = 0; node < 3; node++) {
            assign(node, NAME, OWN);
        }
    }

    /** Starts the node as a member of the given cluster. */
    private void assign(int number, String name, String id, String... predecessors) {
        ScriptedCluster.Node node = cluster.nodes.get(number);
        node.identity =
                new ClusterIdentity(
                        name,
                        id,
                        !id.isEmpty(),
                        node.address.toString(),
                        Collections.nCopies(3, "disk of " + id),
                        List.of(predecessors));
        node.received.clear();
        cluster.restart(number);
    }

    private void assertOnlyIdentified(int node) {
        assertThat(cluster.nodes.get(node).received).isNotEmpty().containsOnly(Handshake.HELLO);
    }

    private void loseTheCluster() {
        cluster.wipe();
        cluster.killAll();
        loop.advance(ROUND_TRIP);
    }

    private boolean acquires(RaftLockClient caller) {
        CompletableFuture<Optional<LockGrant>> tried =
                caller.lock("probe").tryAcquireAsync(TTL.multipliedBy(3));
        loop.advance(TTL.multipliedBy(4));
        if (tried.isCompletedExceptionally()) {
            assertThat(failureOf(tried)).isInstanceOf(ClusterUnavailableException.class);
            return false;
        }
        valueOf(tried).orElseThrow().releaseAsync();
        return true;
    }

    @Test
    void aForeignNodeGetsNoSecretAndCostsNoLock() {
        server.addUser("billing", "secret");
        LockGrant grant =
                grant(
                        build(builder().credentials(new Credentials("billing", "secret")), 1)
                                .lock("k"));
        loop.advance(TTL);
        cluster.killAll();
        loop.advance(ROUND_TRIP);
        assign(2, NAME, OTHER);
        loop.advance(Duration.ofSeconds(3));
        cluster.restart(0);
        cluster.elect(0);
        loop.advance(TTL);

        assertThat(grant.isHeld()).isTrue();
        assertOnlyIdentified(2);
        assertThat(log.lines()).singleElement().asString().contains("10.0.0.3:3", OWN, OTHER);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aNewClientTakesTheMajorityWhicheverNodeAnswersFirst(int foreign) {
        assign(foreign, NAME, OTHER);
        cluster.elect((foreign + 1) % 3);
        assertThat(acquires(client)).isTrue();
        assertOnlyIdentified(foreign);
    }

    @Test
    void withoutAMajorityCallsFailAndNameBothClusters() {
        cluster.kill(1);
        assign(2, "staging", OTHER);
        CompletableFuture<?> tried = lock.tryAcquireAsync(Duration.ZERO);
        loop.advance(TTL);

        assertThat(failureOf(tried)).hasMessageContainingAll("different clusters", OWN, OTHER);
        assertThat(acquires(build(builder().cluster(NAME), 1))).isTrue();
        assertThat(acquires(build(builder().cluster(OWN.toUpperCase(Locale.ROOT)), 1))).isTrue();
        cluster.restart(1);
        assertThat(acquires(client)).isTrue();
        assertOnlyIdentified(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"production", OTHER})
    void anUnexpectedClusterIsNeverUsed(String expected) {
        assertThat(acquires(build(builder().cluster(expected), 1))).isFalse();
        assertOnlyIdentified(0);
    }

    @ParameterizedTest
    @CsvSource({"raft-lock, false", "'', true"})
    void aMemberWithoutAnIdIsTakenForTheExpectedClusterOnlyIfItIsInMemory(
            String name, boolean isUsed) {
        cluster.nodes.forEach(
                node ->
                        node.identity =
                                new ClusterIdentity(name, "", true, "", List.of(), List.of()));
        assertThat(acquires(build(builder().cluster(OWN), 1))).isEqualTo(isUsed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks:7401", "10.0.0.1:1,10.0.0.2:2,10.0.0.3:3"})
    void aPromptForeignNodeDoesNotOutvoteSlowMembers(String endpoints) {
        assign(0, NAME, OTHER);
        cluster.elect(1);
        cluster.responseWaits =
                (response, push) ->
                        response instanceof Response.Welcome welcome
                                && !welcome.nodeId().equals("10.0.0.1:1");
        CompletableFuture<LockGrant> grant =
                builder()
                        .endpoints(endpoints)
                        .build(TestPlatform.of(loop, roundRobin(1), 1))
                        .lock("k")
                        .acquireAsync();
        loop.advance(Duration.ofMillis(2_900));
        cluster.letResponsesGo();
        loop.advance(TTL);

        assertThat(grant).isCompleted();
        assertOnlyIdentified(0);
    }

    @Test
    void anImpossibleNameIsRejected() {
        assertThatThrownBy(() -> builder().cluster("host:7401"))
                .hasMessageContaining("neither a cluster name nor");
    }

    @Test
    void nodesThatAreSilentOrHaveNotJoinedDoNotVote() {
        assign(1, NAME, "");
        cluster.nodes.get(2).unreachable = true;
        assertThat(acquires(client)).isTrue();
        assertOnlyIdentified(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {OWN, "disk of " + OWN})
    void aSuccessorEndsTheHoldsAtOnceAndIsFollowed(String predecessor) {
        LockGrant grant = grant();
        loseTheCluster();
        assign(1, NAME, OTHER, predecessor);
        cluster.elect(1);
        loop.advance(Duration.ofSeconds(1));

        assertThat(valueOf(grant.lost().toCompletableFuture()))
                .isEqualTo(LossReason.SESSION_EXPIRED);
        assertThat(acquires(client)).isTrue();
        assertThat(log.lines()).last().asString().contains("following", "restore");
    }

    @ParameterizedTest
    @CsvSource({"3, 3, false", "3, 2, false", "3, 1, true", "1, 3, true"})
    void aNewBootstrapEndsTheHoldsUnlessItCouldBeOneForeignNode(
            int endpoints, int nodes, boolean staysHeld) {
        RaftLockClient running =
                build(builder().endpoints(Arrays.copyOf(cluster.endpoints(), endpoints)), 1);
        LockGrant grant = grant(running.lock("k"));
        loseTheCluster();
        for (int node = 0; node < nodes; node++) {
            assign(node, NAME, OTHER);
        }
        cluster.elect(0);
        loop.advance(Duration.ofSeconds(2));

        assertThat(grant.isHeld()).isEqualTo(staysHeld);
    }

    @Test
    void aCopyOfTheClusterCostsNoLockWhileTheOriginalServes() {
        LockGrant grant = grant();
        cluster.kill(1);
        cluster.kill(2);
        loop.advance(ROUND_TRIP);
        assign(2, NAME, OTHER, OWN);
        loop.advance(TTL.multipliedBy(3));

        assertOnlyIdentified(2);
        assertThat(grant.isHeld()).isTrue();
    }

    @Test
    void aSuccessorIsNotFollowedWhileTheOldClusterAnswersNorLeftForIt() {
        grant();
        loseTheCluster();
        assign(1, NAME, OTHER, OWN);
        cluster.elect(1);
        cluster.restart(0);
        assertThat(acquires(client)).isFalse();
        cluster.kill(0);
        assertThat(acquires(client)).isTrue();

        cluster.kill(1);
        cluster.restart(0);
        cluster.restart(2);
        cluster.elect(0);
        loop.advance(TTL);
        assertThat(acquires(client)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "raft-lock, 2, '', true",
        "raft-lock, 1, '', false",
        "staging, 3, '', false",
        "raft-lock, 3, " + OWN + ", false"
    })
    void aNewBootstrapNeedsTheSameNameAndMostEndpoints(
            String name, int nodes, String expected, boolean isFollowed) {
        RaftLockClient running = build(builder().cluster(expected), 1);
        grant(running.lock("k"));
        loseTheCluster();
        for (int node = 0; node < nodes; node++) {
            assign(node, name, OTHER);
        }
        cluster.elect(0);
        assertThat(acquires(running)).isEqualTo(isFollowed);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void eachConnectionThroughOneEndpointIsJudged(int hostsOfName) {
        assign(0, NAME, OTHER);
        cluster.elect(1);
        RaftLockClient balanced =
                builder()
                        .endpoints("locks:7401")
                        .build(TestPlatform.of(loop, roundRobin(hostsOfName), 1));
        assertThat(acquires(balanced)).isTrue();
        assertThat(log.lines()).singleElement().asString().contains("locks:7401 (10.0.0.1:1)");
        assertOnlyIdentified(0);

        cluster.kill(1);
        cluster.kill(2);
        cluster.elect(0);
        loop.advance(TTL);
        assertThat(acquires(balanced)).as("one foreign backend").isFalse();
        assign(1, NAME, OTHER);
        assertThat(acquires(balanced)).as("a new cluster at most backends").isTrue();
    }

    private RaftLockClient behindBalancer(RaftLockClient.Builder builder, Transport balancer) {
        return builder.endpoints("locks:7401").build(TestPlatform.of(loop, balancer, 1));
    }

    private void assignAlone(int node, String id, String... predecessors) {
        String address = cluster.nodes.get(node).address.toString();
        cluster.nodes.get(node).identity =
                new ClusterIdentity(
                        NAME, id, true, address, List.of("disk"), List.of(predecessors));
        cluster.restart(node);
        cluster.elect(node);
    }

    private void assertNotLostToOneForeignBackend(RaftLockClient balanced) {
        loseTheCluster();
        assignAlone(0, OTHER);
        loop.advance(TTL);
        assertThat(acquires(balanced)).isFalse();
    }

    @Test
    void oneForeignBackendDoesNotReplaceAClusterThatWasRecoveredOnOneNode() {
        RaftLockClient balanced = behindBalancer(builder(), roundRobin(1));
        assertThat(acquires(balanced)).isTrue();
        loseTheCluster();
        assignAlone(1, "00000000-0000-0000-0000-000000000003", OWN);
        loop.advance(TTL);
        assertThat(acquires(balanced)).isTrue();

        assertNotLostToOneForeignBackend(balanced);
    }

    @Test
    void norOneThatHasGrownFromOneNode() {
        cluster.killAll();
        assignAlone(1, OWN);
        RaftLockClient balanced = behindBalancer(builder(), roundRobin(1));
        assertThat(acquires(balanced)).isTrue();
        server.setMembers(cluster.endpoints());
        loop.advance(TTL);

        assertNotLostToOneForeignBackend(balanced);
    }

    @Test
    void aForeignBackendDoesNotEndTheAllowanceOfTheFirstTry() {
        assign(0, NAME, OTHER);
        assign(1, NAME, OTHER);
        cluster.elect(2);
        RaftLockClient balanced = behindBalancer(builder().cluster(OWN), roundRobin(1));

        CompletableFuture<Optional<LockGrant>> tried =
                balanced.lock("k").tryAcquireAsync(Duration.ofMillis(50));
        loop.advance(TTL);

        assertThat(valueOf(tried)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void credentialsReachTheLeaderThroughABalancerThatAlternatesBetweenTwoNodes(int leader) {
        cluster.elect(leader);
        server.addUser("billing", "secret");
        AtomicInteger turn = new AtomicInteger();
        Transport balancerOnly =
                (address, listener) ->
                        cluster.connect(
                                address.host().equals("locks")
                                        ? cluster.nodes.get(turn.getAndIncrement() % 2).address
                                        : new HostPort("nobody", 1),
                                listener);

        assertThat(
                        acquires(
                                behindBalancer(
                                        builder().credentials(new Credentials("billing", "secret")),
                                        balancerOnly)))
                .isTrue();
    }

    /** Leads connections to the host "locks" to each node in turn. */
    private Transport roundRobin(int hostsOfName) {
        AtomicInteger turn = new AtomicInteger();
        return (address, listener) -> {
            if (!address.host().equals("locks")) {
                return cluster.connect(address, listener);
            }
            loop.execute(() -> listener.resolved(hostsOfName));
            return cluster.connect(cluster.nodes.get(turn.getAndIncrement() % 3).address, listener);
        };
    }
}
