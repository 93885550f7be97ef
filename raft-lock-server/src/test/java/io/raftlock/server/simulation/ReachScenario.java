package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.ReachRun.TTL_MILLIS;
import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.LockGrant;
import io.raftlock.server.simulation.LiveClient.Move;
import io.raftlock.server.simulation.Reach.Topology;
import io.raftlock.server.simulation.ReachRun.Mishap;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The situations in which a live client keeps its locks. Each is drawn from a seed. */
enum ReachScenario {
    /** A crash, pause or cut in each TTL, with round trips of up to a second. */
    ONE_FAULT_PER_TTL,
    /** A client cannot reach the leader for several TTLs, but the other nodes can. */
    CUT_FROM_LEADER,
    /** A balancer has led a client's connections to followers. */
    BALANCER_PICKS_FOLLOWERS,
    /** The round trip jumps to 3 s, and back. */
    ROUND_TRIP_JUMPS,
    /** The leader answers late, whichever way a client takes. */
    SLOW_LEADER,
    /**
     * A client starts a batch that takes longer than its TTL to send, and loses its connections.
     */
    HEAVY_LOAD,

    /** A paused relay passes on an Attach after the client has moved on. */
    LATE_ATTACH,
    /** The same with the request that opens the session. */
    LATE_OPEN_SESSION,
    /** That request is the last that the leader hears of the session. */
    LAST_OPEN_SESSION,
    /** The leader loses power, and a client that has no spare needs TCP and TLS handshakes. */
    COLD_RECONNECT;

    private static final long ROUND_TRIP_MILLIS = 1_000;
    private static final long PERIOD_MILLIS = TTL_MILLIS / 4;
    private static final int FAULTS = 4;
    private static final int BATCH_SETS = 300;
    private static final int MAX_RELAYED_TTLS = 600;

    /** Longer than a client waits for an answer, and too short for the relay wire to close. */
    private static final long RELAY_PAUSE_MILLIS = 1_400;

    void run(long seed) {
        ReachRun.run(
                seed,
                switch (this) {
                    case ONE_FAULT_PER_TTL -> ReachScenario::oneFaultPerTtl;
                    case CUT_FROM_LEADER -> ReachScenario::cutFromLeader;
                    case BALANCER_PICKS_FOLLOWERS -> ReachScenario::balancerPicksFollowers;
                    case ROUND_TRIP_JUMPS -> ReachScenario::roundTripJumps;
                    case SLOW_LEADER -> ReachScenario::slowLeader;
                    case HEAVY_LOAD -> ReachScenario::heavyLoad;
                    case LATE_ATTACH -> run -> lateRequest(run, /* hasSession= */ true);
                    case LATE_OPEN_SESSION -> run -> lateRequest(run, /* hasSession= */ false);
                    case LAST_OPEN_SESSION -> ReachScenario::lastOpenSession;
                    case COLD_RECONNECT -> ReachScenario::coldReconnect;
                });
    }

    private static void oneFaultPerTtl(ReachRun run) {
        startEveryTopology(run);
        for (LiveClient client : run.clients) {
            require(
                    client.reach.topology != Topology.ALL_ENDPOINTS
                            || client.isConnectedBeyond(client.used().node),
                    "%s has no spare",
                    client);
        }
        inflictFaults(run);
        checkRecovery(run);
    }

    /**
     * Inflicts one fault per TTL. Each is over before the next begins, and the last may outlast
     * every lease. A client that knows all endpoints has no excuse for lacking a spare.
     */
    private static void inflictFaults(ReachRun run) {
        Chance chance = run.chance;
        for (int left = FAULTS; left > 0; left--) {
            long untilNext = left == 1 ? 3 * TTL_MILLIS : TTL_MILLIS + chance.between(0, 1_000);
            long millis = chance.percent(50) ? untilNext - 500 : chance.between(100, TTL_MILLIS);
            SimNode victim = chance.percent(65) ? run.cluster.leader() : run.follower();
            for (LiveClient client : run.clients) {
                if (client.reach.topology != Topology.ALL_ENDPOINTS
                        && !client.isConnectedBeyond(victim)) {
                    client.excuseFor(millis + 2 * TTL_MILLIS);
                }
            }
            run.inflict(chance.oneOf(List.of(Mishap.values())), victim, millis);
            run.pass(untilNext);
        }
    }

    private static void cutFromLeader(ReachRun run) {
        run.client(Topology.ALL_ENDPOINTS, run.chance.between(0, ROUND_TRIP_MILLIS));
        run.start(TTL_MILLIS);
        run.cutFromClients(run.cluster.leader(), 3 * TTL_MILLIS);
        run.pass(3 * TTL_MILLIS);
        checkRecovery(run);
    }

    /** The client dials about once a minute, so it finds the leader unless it gives up. */
    private static void balancerPicksFollowers(ReachRun run) {
        LiveClient client = run.client(Topology.RANDOM_BALANCER, run.chance.between(0, 50));
        run.start(TTL_MILLIS);
        for (int ttls = 0; client.used().node != run.cluster.leader(); ttls++) {
            require(ttls < MAX_RELAYED_TTLS, "%s stays relayed", client);
            run.pass(TTL_MILLIS);
        }
    }

    private static void roundTripJumps(ReachRun run) {
        startEveryTopology(run);
        run.clients.forEach(client -> client.reach.roundTripMillis = 3_000);
        run.pass(run.chance.between(TTL_MILLIS, 4 * TTL_MILLIS));
        run.clients.forEach(client -> client.reach.roundTripMillis = 10);
        checkRecovery(run);
    }

    /** Starts holders, waiters and busy clients. */
    private static void startEveryTopology(ReachRun run) {
        Chance chance = run.chance;
        List<Topology> topologies = new ArrayList<>(List.of(Topology.values()));
        topologies.add(Topology.ALL_ENDPOINTS);
        for (Topology topology : topologies) {
            long longest = chance.percent(50) ? ROUND_TRIP_MILLIS : 50;
            run.client(
                    topology, chance.percent(50) ? ROUND_TRIP_MILLIS : chance.between(0, longest));
        }
        run.start(TTL_MILLIS);
        for (int number = 0; number < run.clients.size(); number++) {
            if (chance.percent(33)) {
                run.clients.get(number).keepTaking("busy-" + number, 200);
            } else if (chance.percent(50)) {
                run.clients.get(number).keepTaking("shared", 1_500);
            }
        }
        run.pass(chance.between(0, 3_000));
    }

    /** Every client works again, and uses the leader itself if it can. */
    private static void checkRecovery(ReachRun run) {
        for (LiveClient client : run.clients) {
            long turns = client.turns;
            run.await(
                    client + " does not work again",
                    () -> client.holds() && (turns == 0 || client.turns > turns));
            if (client.reach.topology == Topology.ALL_ENDPOINTS) {
                run.await(
                        client + " stays relayed",
                        () -> client.used().node == run.cluster.leader());
            }
        }
    }

    private static void slowLeader(ReachRun run) {
        LiveClient client = run.client(Topology.ALL_ENDPOINTS, run.chance.between(0, 100));
        run.start(TTL_MILLIS);
        client.keepTaking("busy", 10);
        client.moves.clear();
        run.cluster.slownessNanos = run.chance.millisBetween(1_100, 2_500);
        run.pass(4 * TTL_MILLIS);
        // Only silence makes a client leave a leader that it reaches.
        List<Long> times =
                client.moves.stream()
                        .filter(move -> move.link().node != run.cluster.leader())
                        .map(Move::atMillis)
                        .toList();
        for (int next = 1; next < times.size(); next++) {
            require(
                    times.get(next) - times.get(next - 1) >= PERIOD_MILLIS * 0.99,
                    "silence moves a client too often, at %s ms",
                    times);
        }
    }

    private static void heavyLoad(ReachRun run) {
        LiveClient client =
                run.client(
                        run.chance.oneOf(List.of(Topology.values())), run.chance.between(0, 160));
        run.start(TTL_MILLIS);
        client.reach.bytesPerSecond = run.chance.between(200_000, 300_000);
        int[] granted = {0};
        for (int set = 0; set < BATCH_SETS; set++) {
            String prefix = "x".repeat(480) + set + "/";
            String[] names =
                    IntStream.range(0, 32).mapToObj(lock -> prefix + lock).toArray(String[]::new);
            var _ =
                    client.client
                            .lockSet(names)
                            .acquireAsync()
                            .thenCompose(LockGrant::releaseAsync)
                            .thenRun(() -> granted[0]++);
        }
        run.pass(run.chance.between(0, TTL_MILLIS));
        client.resetConnections();
        run.await("the batch does not finish", () -> granted[0] == BATCH_SETS);
    }

    private static void coldReconnect(ReachRun run) {
        Reach reach = run.client(Topology.STICKY_BALANCER, run.chance.between(300, 500)).reach;
        reach.hasTls = true;
        reach.pinned = run.cluster.leader();
        run.start(TTL_MILLIS);
        run.inflict(Mishap.POWER_LOSS, run.cluster.leader(), 3 * TTL_MILLIS);
        run.pass(2 * TTL_MILLIS);
    }

    /** {@link Lifetimes} checks that the session lasts a TTL from then on. */
    private static void lastOpenSession(ReachRun run) {
        LiveClient client = run.client(Topology.ALL_ENDPOINTS, 0);
        run.pass(1_000);
        SimNode relay = run.follower();
        client.start(TTL_MILLIS, relay.address);
        client.onMove =
                move -> {
                    if (move.link().node == relay) {
                        run.cutFromClients(relay, TTL_MILLIS / 2);
                    }
                };
        run.await("the client gets no lock", client::holds);
        run.cluster.nodes.forEach(node -> run.cutFromClients(node, 3 * TTL_MILLIS));
        client.excuseFor(3 * TTL_MILLIS);
        run.pass(2 * TTL_MILLIS);
    }

    private static void lateRequest(ReachRun run, boolean hasSession) {
        LiveClient holder = run.client(Topology.ALL_ENDPOINTS, 0);
        run.start(TTL_MILLIS);
        List<LockGrant> grants = new ArrayList<>();
        holder.acquire("shared", grants::add, () -> {});
        LiveClient waiter = run.client(Topology.ALL_ENDPOINTS, run.chance.between(0, 10));
        waiter.start(TTL_MILLIS, run.follower().address);
        waiter.acquire("shared", grants::add, () -> {});
        if (hasSession) {
            run.pass(run.chance.between(TTL_MILLIS, 2 * TTL_MILLIS));
            waiter.used().reset();
        }
        List<SimNode> paused = new ArrayList<>();
        waiter.onMove =
                move -> {
                    if (paused.isEmpty() && move.link().node != run.cluster.leader()) {
                        paused.add(move.link().node);
                        move.link().node.pause(RELAY_PAUSE_MILLIS);
                    }
                };
        run.await("the waiter uses no relay", () -> !paused.isEmpty());
        run.pass(RELAY_PAUSE_MILLIS + 100);
        var _ = grants.get(0).releaseAsync();
        run.pass(100);
        require(grants.size() == 2, "the grant is not pushed to the connection in use");
    }
}
