package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.workload.Latencies;
import io.raftlock.chaos.workload.WaitingLine;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.NodeStatus;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Locks that very many wait for. */
class HandOffIT {
    private static final int FEW = 10;
    private static final int MANY = 1_000;
    private static final int HAND_OFFS = 300;
    private static final Duration BOUND = Patience.LONG;

    /** Far below what work for each waiter would make of it, and above what noise does. */
    private static final double MOST_SLOWDOWN = 2;

    /** One for the release, which passes the lock on, and one for getting back into the line. */
    private static final int ENTRIES_PER_HAND_OFF = 2;

    private static final int CLIENTS = 10;
    private static final Duration PATIENCE = Duration.ofMillis(500);

    @Test
    @Tag("long")
    void aReleaseWakesOneOfAThousandWaitersAndCostsAsMuchAsWithTen() throws Exception {
        // The history appends a clock announcement every 15 s, which would count as an entry.
        ClusterRun.onThreeNodes("hand-off", List.of("history: {size-mib: 0}"), HandOffIT::handOff);
    }

    private static void handOff(ProcessCluster cluster) throws Exception {
        NodeProcess leader = cluster.awaitLeader(BOUND);
        WaitingLine few = line(leader, "few", FEW);
        WaitingLine many = line(leader, "many", MANY);
        for (int i = 0; i < HAND_OFFS / 10; i++) {
            few.passOn();
            many.passOn();
        }
        NodeStatus before = status(leader);
        assertThat(before.waiters()).isEqualTo(FEW + MANY);
        List<Long> fewNanos = new ArrayList<>();
        List<Long> manyNanos = new ArrayList<>();
        for (int i = 0; i < HAND_OFFS; i++) {
            fewNanos.add(few.passOn());
            manyNanos.add(many.passOn());
        }
        NodeStatus after = status(leader);
        check(fewNanos, manyNanos, after.appliedIndex() - before.appliedIndex());
        assertThat(waiters(leader, "many")).isEqualTo(MANY);
        many.giveUp();
        few.giveUp();
        NodeStatus end = cluster.awaitAgreement();
        assertThat(end.waiters()).isZero();
        assertThat(end.holds()).isZero();
        assertThat(few.unexpectedPushes()).isZero();
        assertThat(many.unexpectedPushes()).isZero();
    }

    /** Asks who holds the lock, as anybody can. */
    private static int waiters(NodeProcess leader, String name) throws Exception {
        try (NodeConnection connection = leader.connect()) {
            Response answer = connection.call(new Request.Describe(new LockName(name)));
            return ((Response.LockHeld) answer).waiters();
        }
    }

    private static WaitingLine line(NodeProcess leader, String name, int length) throws Exception {
        List<NodeConnection> connections =
                IntStream.rangeClosed(0, length).mapToObj(i -> leader.connect()).toList();
        return WaitingLine.form(connections, new LockName(name));
    }

    private static void check(List<Long> fewNanos, List<Long> manyNanos, long entries) {
        Latencies few = latencies(fewNanos);
        Latencies many = latencies(manyNanos);
        double ratio = (double) many.quantile(0.5).toNanos() / few.quantile(0.5).toNanos();
        System.out.printf(
                "hand-offs with %,d waiters: %s; with %,d waiters: %s; ratio of the medians %.2f;"
                        + " %.2f log entries for each%n",
                FEW, few, MANY, many, ratio, entries / (2.0 * HAND_OFFS));
        assertThat(ratio).isLessThan(MOST_SLOWDOWN);
        assertThat(entries).isLessThanOrEqualTo(2L * HAND_OFFS * ENTRIES_PER_HAND_OFF);
    }

    private static Latencies latencies(List<Long> nanos) {
        return new Latencies(nanos.stream().mapToLong(Long::longValue).toArray());
    }

    @Test
    void aThousandWaitersThatGiveUpLeaveNothing() throws Exception {
        ClusterRun.onThreeNodes("given-up", List.of(), HandOffIT::giveUp);
    }

    private static void giveUp(ProcessCluster cluster) throws Exception {
        List<RaftLockClient> clients = new ArrayList<>();
        try (RaftLockClient holder = client(cluster)) {
            LockGrant held = holder.lock("wanted").acquire();
            List<CompletableFuture<Optional<LockGrant>>> timed = new ArrayList<>();
            List<CompletableFuture<LockGrant>> cancelled = new ArrayList<>();
            for (int c = 0; c < CLIENTS; c++) {
                RaftLockClient client = client(cluster);
                clients.add(client);
                // Connecting can take longer than the timed waits, which would then throw.
                client.lock("before").run(() -> {});
                for (int i = 0; i < MANY / CLIENTS / 2; i++) {
                    timed.add(client.lock("wanted").tryAcquireAsync(PATIENCE));
                    cancelled.add(client.lock("wanted").acquireAsync());
                }
            }
            Await.until(
                    "half of them wait, at least",
                    BOUND,
                    () -> cluster.status().nodes().stream().anyMatch(s -> s.waiters() >= MANY / 2));
            cancelled.forEach(each -> each.cancel(false));
            for (CompletableFuture<Optional<LockGrant>> each : timed) {
                assertThat(each.get(BOUND.toSeconds(), TimeUnit.SECONDS)).isEmpty();
            }
            // Follows each client's acquires and cancels, which may still be on their way.
            for (RaftLockClient client : clients) {
                client.lock("after").run(() -> {});
            }
            Await.until("nobody waits", BOUND, () -> cluster.awaitAgreement().waiters() == 0);
            assertThat(cluster.awaitAgreement().holds()).isOne();
            held.release();
            assertThat(clients.get(0).lock("wanted").tryLock()).as("it is free at once").isTrue();
            clients.get(0).lock("wanted").unlock();
            assertThat(cluster.awaitAgreement().holds()).isZero();
        } finally {
            clients.forEach(each -> each.close(Duration.ZERO));
        }
    }

    private static RaftLockClient client(ProcessCluster cluster) {
        return RaftLockClient.builder().endpoints(cluster.endpoints()).build();
    }

    private static NodeStatus status(NodeProcess node) {
        return Await.value("its status", BOUND, node::status);
    }
}
