package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.workload.Batches;
import io.raftlock.chaos.workload.Latencies;
import io.raftlock.chaos.workload.SteadyCycles;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.PlainSession;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.NodeStatus;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Very many clients fall silent in one moment, and the others hardly notice. */
@Tag("alone")
@Tag("long")
class MassExpiryIT {
    private static final int SESSIONS = 50_000;
    private static final int CONNECTIONS = 8;
    private static final int STEADY_THREADS = 4;
    private static final double MOST_SLOWDOWN = 5;

    /** The sessions and their locks count as about 70 MB, the memory limit of the usual heap. */
    private static final List<String> JVM_FLAGS =
            List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    /** With fewer there is no 99th percentile to speak of. */
    private static final int FEWEST_CYCLES = 100;

    /** Several times as long as it takes to open all. */
    private static final Duration TTL = Duration.ofSeconds(30);

    private static final Duration GRACE = Duration.ofSeconds(10);
    private static final Duration BOUND = Patience.LONG;
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The leader looks for the expired every 50 ms, and proposes at most 512 expiries each time.
     */
    private static final Duration SHORTEST_BY_BATCHES = Duration.ofMillis(50L * SESSIONS / 512);

    /** Between the end of the first session and the moment at which that is seen. */
    private static final Duration SEEN_LATE = Duration.ofSeconds(1);

    @Test
    void sessionsThatEndAllAtOnceDoNotHoldUpTheOthers() throws Exception {
        ClusterRun.onThreeNodes("mass-expiry", List.of(), JVM_FLAGS, MassExpiryIT::run);
    }

    private static void run(ProcessCluster cluster) throws Exception {
        NodeProcess leader = cluster.awaitLeader(BOUND);
        NodeStatus before = status(leader);
        try (SteadyCycles steady = SteadyCycles.start(cluster.endpoints(), STEADY_THREADS)) {
            openAll(leader);
            long silent = System.nanoTime();
            assertThat(status(leader).sessions()).isEqualTo(SESSIONS + 1);
            Await.until("one ends", BOUND, () -> sessions(leader) <= SESSIONS);
            long first = System.nanoTime();
            Await.until("all end", BOUND, () -> sessions(leader) == 1);
            long last = System.nanoTime();

            Latencies quiet = steady.between(silent + SETTLE_NANOS, first - SETTLE_NANOS);
            Latencies busy = steady.between(first, last);
            System.out.printf(
                    "%,d sessions ended in %d ms, the last %d ms after all fell silent; cycles of"
                            + " others before that: %s; and meanwhile: %s%n",
                    SESSIONS,
                    Duration.ofNanos(last - first).toMillis(),
                    Duration.ofNanos(last - silent).toMillis(),
                    quiet,
                    busy);
            NodeStatus after = status(leader);
            assertThat(after.role()).isEqualTo("LEADER");
            assertThat(after.term()).isEqualTo(before.term());
            assertThat(Duration.ofNanos(last - silent)).isLessThan(TTL.plus(GRACE));
            assertThat(Duration.ofNanos(last - first))
                    .isGreaterThan(SHORTEST_BY_BATCHES.minus(SEEN_LATE));
            assertThat(steady.complaints()).isEmpty();
            assertThat(busy.count()).isGreaterThan(FEWEST_CYCLES);
            for (double share : new double[] {0.5, 0.99}) {
                assertThat(busy.quantile(share).toNanos())
                        .as("the share of %s of the others' cycles", share)
                        .isLessThan((long) (MOST_SLOWDOWN * quiet.quantile(share).toNanos()));
            }
        }
        Await.until("nothing is left", BOUND, () -> cluster.awaitAgreement().sessions() == 0);
        assertThat(cluster.awaitAgreement().holds()).isZero();
    }

    /**
     * Opens all sessions, has each take a lock, and lets all be heard together for the last time.
     */
    private static void openAll(NodeProcess leader) throws Exception {
        List<NodeConnection> connections =
                IntStream.range(0, CONNECTIONS).mapToObj(i -> leader.connect()).toList();
        List<Integer> numbers = IntStream.range(0, SESSIONS).boxed().toList();
        List<PlainSession> sessions =
                Batches.each(
                        numbers,
                        BOUND,
                        i -> PlainSession.open(connections.get(i % CONNECTIONS), TTL, "mass"));
        Batches.each(numbers, BOUND, i -> acquire(sessions.get(i), new LockName("mass/" + i)));
        Batches.each(sessions, BOUND, PlainSession::attach);
    }

    private static CompletableFuture<Response> acquire(PlainSession session, LockName name) {
        CompletableFuture<Response> attached = session.attach();
        return session.acquire(name)
                .thenCombine(
                        attached,
                        (granted, unused) -> NodeConnection.as(Response.Granted.class, granted));
    }

    private static long sessions(NodeProcess node) {
        // Rendering all metrics 50 times a second would be a load of its own.
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(150));
        return Await.value("its meters", BOUND, node::meters).sessions();
    }

    private static NodeStatus status(NodeProcess node) {
        return Await.value("its status", BOUND, node::status);
    }
}
