package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.link.Transport;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.RequestFrame;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Clients that know only the address of a load balancer. */
class LoadBalancerTest extends SimulatedClient {
    private static final HostPort BALANCER = new HostPort("balancer", 7401);
    private static final HostPort NOBODY = new HostPort("nobody", 7401);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final int CLIENTS = 100;

    /** What becomes of connections to the members' own addresses. */
    enum Members {
        DROPPED,
        REFUSED,
        REACHABLE,
        SLOW
    }

    private final Random random = new Random(1);
    private Members members = Members.DROPPED;

    /** Picks dead nodes too, as a balancer does until its health check notices. */
    private IntSupplier pick = () -> random.nextInt(cluster.nodes.size());

    private int turn;
    private boolean isBalancerDown;

    /** Those through the balancer. */
    private int connects;

    private Transport.Connection connect(HostPort address, Transport.Listener listener) {
        if (address.equals(BALANCER)) {
            connects++;
            if (isBalancerDown) {
                return cluster.connect(NOBODY, listener);
            }
            return cluster.connect(cluster.nodes.get(pick.getAsInt()).address, listener);
        }
        return switch (members) {
            case DROPPED -> cluster.new Wire(listener);
            case REFUSED -> cluster.connect(NOBODY, listener);
            case REACHABLE -> cluster.connect(address, listener);
            case SLOW -> new SlowConnection(address, listener);
        };
    }

    /** Takes longer to connect than a client waits before it tries another address. */
    private final class SlowConnection implements Transport.Connection {
        private final Loop.Timer timer;
        private Transport.Connection open;

        SlowConnection(HostPort address, Transport.Listener listener) {
            timer =
                    loop.schedule(
                            () -> open = cluster.connect(address, listener),
                            Duration.ofMillis(600).toNanos());
        }

        @Override
        public void send(RequestFrame frame) {
            open.send(frame);
        }

        @Override
        public void close() {
            timer.cancel();
            if (open != null) {
                open.close();
            }
        }
    }

    private DistributedLock lockOfNewClient(int seed) {
        return RaftLockClient.builder()
                .endpoints(BALANCER.toString())
                .callbackExecutor(loop.callbackExecutor())
                .build(TestPlatform.of(loop, this::connect, random.nextLong()))
                .lock("job-" + seed);
    }

    private void growTo(int nodes) {
        while (cluster.nodes.size() < nodes) {
            cluster.add("10.0.1." + cluster.nodes.size() + ":7401");
        }
        server.setMembers(cluster.endpoints());
    }

    /** Returns the grants of new clients, which have learnt the members meanwhile. */
    private List<LockGrant> grants(int clients) {
        List<CompletableFuture<Optional<LockGrant>>> tries =
                IntStream.range(0, clients)
                        .mapToObj(seed -> lockOfNewClient(seed).tryAcquireAsync(Duration.ZERO))
                        .toList();
        loop.advance(TTL);
        return tries.stream().map(tried -> valueOf(tried).orElseThrow()).toList();
    }

    private void elect(int node) {
        cluster.nodes.forEach(each -> each.hint = null);
        cluster.elect(node);
        cluster.nodes.forEach(ScriptedCluster.Node::nameLeader);
    }

    /** The followers go on naming the leader, as they do until they miss it. */
    private void killLeader(int leader) {
        cluster.kill(leader);
        cluster.nodes.forEach(each -> each.hint = cluster.nodes.get(leader).address.toString());
    }

    static Stream<Arguments> networks() {
        List<Arguments> all = new ArrayList<>();
        for (Members members : List.of(Members.DROPPED, Members.REFUSED, Members.REACHABLE)) {
            for (int nodes : List.of(3, 5)) {
                all.add(Arguments.of(members, nodes, false));
                all.add(Arguments.of(members, nodes, true));
            }
        }
        return all.stream();
    }

    @ParameterizedTest
    @MethodSource("networks")
    void clientsConnectInTimeAndKeepTheirLocksWhenLeadersDie(
            Members network, int nodes, boolean isRoundRobin) {
        members = network;
        growTo(nodes);
        if (isRoundRobin) {
            pick = () -> turn++ % nodes;
        }
        List<LockGrant> grants = grants(CLIENTS);
        for (int leader = 0; leader < 2; leader++) {
            killLeader(leader);
            loop.advance(Duration.ofMillis(1_300));
            elect(leader + 1);
            loop.advance(TTL.multipliedBy(2));
            assertThat(grants).allMatch(LockGrant::isHeld);
            cluster.restart(leader);
        }
    }

    @Test
    void clientsKeepTheirLocksWhenTheLeaderFallsSilent() {
        growTo(5);
        List<LockGrant> grants = grants(CLIENTS);
        cluster.nodes.get(0).silent = true;
        loop.advance(Duration.ofMillis(1_300));
        elect(1);
        loop.advance(TTL.multipliedBy(2));
        assertThat(grants).allMatch(LockGrant::isHeld);
    }

    @Test
    void clientsKeepTheirLocksWhenTheBalancerCutsTheirConnections() {
        growTo(5);
        List<LockGrant> grants = grants(CLIENTS);
        cluster.cutConnections();
        loop.advance(TTL.multipliedBy(2));
        assertThat(grants).allMatch(LockGrant::isHeld);
    }

    @ParameterizedTest
    @CsvSource({"DROPPED, 3, 2", "DROPPED, 5, 3", "DROPPED, 5, 6", "REFUSED, 5, 6"})
    void clientsKeepTheirLocksWhenTheirOnlyEndpointIsDownForAWhile(
            Members network, int nodes, int seconds) {
        members = network;
        growTo(nodes);
        pick = () -> 0;
        List<LockGrant> grants = grants(CLIENTS);

        isBalancerDown = true;
        cluster.cutConnections();
        loop.advance(Duration.ofSeconds(seconds));
        isBalancerDown = false;
        loop.advance(Duration.ofMillis(1_100));

        assertThat(cluster.connections()).isGreaterThanOrEqualTo(CLIENTS);
        loop.advance(TTL);
        assertThat(grants).allMatch(LockGrant::isHeld);
    }

    @Test
    void aClientStaysWithANodeThatBecomesTheLeader() {
        cluster.elect(-1);
        pick = () -> 1;
        CompletableFuture<LockGrant> future = lockOfNewClient(1).acquireAsync();
        loop.advance(Duration.ofMillis(10));
        elect(1);
        assertThat(timeUntilDone(future, TTL)).isLessThan(Duration.ofMillis(10));
        assertThat(connects).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"DROPPED", "REFUSED"})
    void aClusterWithoutALeaderIsNotFlooded(Members network) {
        members = network;
        growTo(5);
        grants(1);
        killLeader(0);
        connects = 0;
        loop.advance(Duration.ofMillis(1_300));
        assertThat(connects).as("while the dead leader is named").isLessThan(16);
        elect(-1);
        lockOfNewClient(2).acquireAsync();
        loop.advance(TTL);
        connects = 0;
        loop.advance(Duration.ofSeconds(100));
        assertThat(connects).isBetween(100, 400);
    }

    @Test
    void redialsEndIfTheBalancerNeverPicksTheLeader() {
        pick = () -> 1 + random.nextInt(2);
        lockOfNewClient(1).acquireAsync();
        loop.advance(TTL.multipliedBy(2));
        connects = 0;
        loop.advance(Duration.ofSeconds(100));
        assertThat(connects).isBetween(100, 300);
    }

    @Test
    void aFollowerThatDoesNotRelayIsNamedAsTheCause() {
        pick = () -> 1;
        CompletableFuture<Optional<LockGrant>> tried =
                lockOfNewClient(1).tryAcquireAsync(Duration.ZERO);
        loop.advance(REQUEST_TIMEOUT.plusSeconds(1));
        assertThat(failureOf(tried))
                .isInstanceOf(ClusterUnavailableException.class)
                .hasMessageContaining("does not relay to the leader at 10.0.0.1:1")
                .hasMessageContaining("check that it reaches the leader");
        assertThat(connects).isLessThan(70);
    }

    @ParameterizedTest
    @EnumSource(names = {"REACHABLE", "SLOW"})
    void sessionAffinityDoesNoHarmIfTheLeaderIsReachable(Members network) {
        members = network;
        pick = () -> 1;
        CompletableFuture<LockGrant> future = lockOfNewClient(1).acquireAsync();
        assertThat(timeUntilDone(future, TTL)).isLessThan(Duration.ofMillis(700));
        loop.advance(TTL.multipliedBy(2));
        assertThat(valueOf(future).isHeld()).isTrue();
        assertThat(cluster.nodes.get(0).connections).hasSize(1);
        assertThat(cluster.connections()).isEqualTo(2);
    }

    @Test
    void reachableMembersTakeOverFromABalancerThatFails() {
        members = Members.REACHABLE;
        growTo(3);
        pick = () -> 0;
        List<LockGrant> grants = grants(10);
        killLeader(0);
        loop.advance(Duration.ofMillis(1_300));
        elect(1);
        loop.advance(TTL.multipliedBy(2));
        assertThat(grants).allMatch(LockGrant::isHeld);
    }
}
