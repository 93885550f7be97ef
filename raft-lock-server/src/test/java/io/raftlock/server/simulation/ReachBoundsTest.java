package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.ReachRun.TTL_MILLIS;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.simulation.Reach.Topology;
import io.raftlock.server.simulation.ReachRun.Mishap;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/**
 * Measures what a client survives outside the rule of {@link LiveClientTest}: the longest round
 * trip, delay or outage that costs no lock in any seed. Prints each bound.
 */
@Tag("long")
class ReachBoundsTest {
    private static final int SEEDS = Integer.getInteger("simulation.bounds.seeds", 100);
    private static final int CLIENTS = 3;
    private static final long STEP_MILLIS = 50;
    private static final long LONG_FAULT_MILLIS = 25_000;

    @Test
    void coldReconnects() {
        for (boolean hasTls : List.of(false, true)) {
            String security = hasTls ? "TLS and a secret" : "plain";
            measure(
                    "round trip, all connections reset as the leader loses power, " + security,
                    (run, millis) -> {
                        start(run, Topology.ALL_ENDPOINTS, millis, hasTls);
                        run.inflict(Mishap.POWER_LOSS, run.cluster.leader(), LONG_FAULT_MILLIS);
                        run.clients.forEach(LiveClient::resetConnections);
                        run.pass(LONG_FAULT_MILLIS);
                    });
            measure(
                    "round trip, the leader behind a sticky balancer loses power, " + security,
                    (run, millis) -> {
                        start(run, Topology.STICKY_BALANCER, millis, hasTls);
                        run.inflict(Mishap.POWER_LOSS, run.cluster.leader(), LONG_FAULT_MILLIS);
                        run.pass(LONG_FAULT_MILLIS);
                    });
        }
    }

    @Test
    void halfWorkingLeaders() {
        measure(
                "delay of a slow leader, round trip 10 ms",
                (run, millis) -> {
                    start(run, Topology.ALL_ENDPOINTS, 10, /* hasTls= */ true);
                    run.cluster.slownessNanos = TimeUnit.MILLISECONDS.toNanos(millis);
                    run.pass(LONG_FAULT_MILLIS);
                });
        measure(
                "round trip, the leader is deposed unawares",
                (run, millis) -> {
                    start(run, Topology.ALL_ENDPOINTS, millis, /* hasTls= */ true);
                    run.cluster.longestElectionMillis = ReachRun.LONGEST_ELECTION_MILLIS;
                    run.cluster.leader().isolate(LONG_FAULT_MILLIS);
                    run.pass(LONG_FAULT_MILLIS);
                });
    }

    @Test
    void outages() {
        for (long roundTripMillis : List.of(10L, 650L)) {
            measure(
                    "outage of the client's network, round trip " + roundTripMillis + " ms",
                    (run, millis) -> {
                        start(run, Topology.ALL_ENDPOINTS, roundTripMillis, /* hasTls= */ true);
                        run.cluster.nodes.forEach(node -> run.cutFromClients(node, millis));
                        run.pass(LONG_FAULT_MILLIS);
                    });
        }
    }

    @Test
    void shorterTtls() {
        for (long ttlMillis : List.of(2_000L, 3_000L, 5_000L, TTL_MILLIS)) {
            measure(
                    "round trip, one fault, TTL " + ttlMillis + " ms",
                    (run, millis) -> {
                        addClients(run, Topology.ALL_ENDPOINTS, 10, /* hasTls= */ true);
                        run.start(ttlMillis);
                        slowDown(run, millis);
                        Mishap mishap = run.chance.oneOf(List.of(Mishap.values()));
                        run.inflict(mishap, run.cluster.leader(), LONG_FAULT_MILLIS);
                        run.pass(2 * ttlMillis);
                    });
            measure(
                    "jump of the round trip, TTL " + ttlMillis + " ms",
                    (run, millis) -> {
                        addClients(run, Topology.ALL_ENDPOINTS, 10, /* hasTls= */ true);
                        run.start(ttlMillis);
                        slowDown(run, millis);
                    });
        }
    }

    private static void slowDown(ReachRun run, long roundTripMillis) {
        run.clients.forEach(client -> client.reach.roundTripMillis = roundTripMillis);
        run.pass(run.chance.between(TTL_MILLIS, 2 * TTL_MILLIS));
    }

    private static void start(ReachRun run, Topology topology, long roundTrip, boolean hasTls) {
        addClients(run, topology, roundTrip, hasTls);
        run.start(TTL_MILLIS);
    }

    private static void addClients(
            ReachRun run, Topology topology, long roundTrip, boolean hasTls) {
        for (int count = 0; count < CLIENTS; count++) {
            Reach reach = run.client(topology, roundTrip).reach;
            reach.hasTls = hasTls;
            reach.pinned = run.cluster.leader();
        }
    }

    /** Lowers the bound until every seed in a row has survived it. */
    private static void measure(String what, ObjLongConsumer<ReachRun> script) {
        long millis = 0;
        // The first seed gives a place to start.
        for (long step = 128 * STEP_MILLIS; step >= STEP_MILLIS; step /= 2) {
            millis += survives(script, 1, millis + step) ? step : 0;
        }
        for (long seed = 0, survived = 0; survived < SEEDS && millis >= 0; ) {
            if (survives(script, 1 + seed % SEEDS, millis)) {
                seed++;
                survived++;
            } else {
                millis -= STEP_MILLIS;
                survived = 0;
            }
        }
        System.out.printf("bound: %s: %s%n", what, millis < 0 ? "none" : millis + " ms");
        assertThat(millis).as(what).isLessThan(TTL_MILLIS);
    }

    private static boolean survives(ObjLongConsumer<ReachRun> script, long seed, long millis) {
        try {
            ReachRun.run(seed, run -> script.accept(run, millis));
            return true;
        } catch (Violation violation) {
            assertThat(violation.getMessage()).containsAnyOf("loses its lock", "gets no lock");
            return false;
        }
    }
}
