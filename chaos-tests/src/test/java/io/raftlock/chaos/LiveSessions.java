package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.workload.HoldingClients;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.Meters;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.Response.NodeStatus;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Live clients, each with a session and a lock, and a cluster that has faults. */
final class LiveSessions implements AutoCloseable {
    static final Duration BOUND = Patience.LONG;

    private final ProcessCluster cluster;
    private final HoldingClients clients;
    private final List<FencingToken> firstTokens;
    private final int count;
    private final Duration ttl;
    private final long openedNanos;

    LiveSessions(ProcessCluster cluster, int count, Duration ttl) throws Exception {
        this.cluster = cluster;
        this.count = count;
        this.ttl = ttl;
        long start = System.nanoTime();
        clients = HoldingClients.open(cluster.endpoints(), count, ttl, BOUND);
        openedNanos = System.nanoTime();
        firstTokens = tokens();
        System.out.printf(
                "%,d clients with a session and a lock each, after %d ms; %d threads%n",
                count, millisSince(start), Thread.activeCount());
    }

    /** What befalls the cluster. */
    interface Fault {
        void strike() throws Exception;
    }

    /** Has it happen, and checks by clients and nodes that all sessions and holds live on. */
    void outlive(String what, Fault fault) throws Exception {
        long suspects = clients.suspects();
        long start = System.nanoTime();
        clients.takeLongestUnconfirmed();
        fault.strike();
        awaitAllConfirmedSince(System.nanoTime());
        System.out.printf(
                "%s: %d suspect, longest time without a confirmation %d ms, took %d ms%n",
                what,
                clients.suspects() - suspects,
                clients.takeLongestUnconfirmed().toMillis(),
                millisSince(start));
        checkThatNoneEnded();
    }

    /** Waits until the log shows no sign of life within a TTL, as keep-alives are not logged. */
    void awaitOlderThanTtl() {
        Await.until(
                "all are older than their TTL",
                BOUND,
                () -> System.nanoTime() - openedNanos > ttl.toNanos());
    }

    void awaitAllConfirmedSince(long nanos) {
        Await.until("all are confirmed", BOUND, () -> areConfirmedSince(nanos));
    }

    boolean areConfirmedSince(long nanos) {
        return clients.allConfirmedSince(nanos);
    }

    private void checkThatNoneEnded() {
        assertThat(clients.losses()).isEmpty();
        cluster.start();
        NodeStatus all = cluster.awaitAgreement();
        assertThat(all.sessions()).isEqualTo(count);
        assertThat(all.holds()).isEqualTo(count);
        for (NodeProcess node : cluster.nodes()) {
            assertThat(node.log()).doesNotContain("ended: SESSION_");
            Meters meters = Await.value("the node serves its metrics", BOUND, node::meters);
            assertThat(meters.sessionsEnded()).isZero();
        }
    }

    /**
     * Checks that another client gets none of the locks before it is released, and then gets it.
     * The cluster agrees to a release only by the token that it knows, so that is still the first.
     */
    void passAllOn() throws Exception {
        assertThat(tokens()).isEqualTo(firstTokens);
        try (RaftLockClient other =
                RaftLockClient.builder().endpoints(cluster.endpoints()).build()) {
            List<CompletableFuture<Optional<LockGrant>>> tried = new ArrayList<>();
            List<CompletableFuture<LockGrant>> waiting = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                tried.add(lock(other, i).tryAcquireAsync(Duration.ZERO));
                waiting.add(lock(other, i).acquireAsync());
            }
            for (CompletableFuture<Optional<LockGrant>> attempt : tried) {
                assertThat(attempt.get(BOUND.toSeconds(), TimeUnit.SECONDS)).isEmpty();
            }
            Await.until("all wait", BOUND, () -> cluster.awaitAgreement().waiters() == count);
            assertThat(waiting).noneMatch(CompletableFuture::isDone);
            for (int i = 0; i < count; i++) {
                clients.grant(i).releaseAsync().get(BOUND.toSeconds(), TimeUnit.SECONDS);
                LockGrant next = waiting.get(i).get(BOUND.toSeconds(), TimeUnit.SECONDS);
                assertThat(next.token()).isGreaterThan(firstTokens.get(i));
            }
        }
    }

    private static DistributedLock lock(RaftLockClient client, int number) {
        return client.lock(HoldingClients.nameOf(number));
    }

    private List<FencingToken> tokens() {
        return IntStream.range(0, count).mapToObj(i -> clients.grant(i).token()).toList();
    }

    private static long millisSince(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos).toMillis();
    }

    @Override
    public void close() {
        clients.close();
    }
}
