package io.raftlock.server.simulation;

import io.raftlock.server.simulation.Reach.Topology;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A cluster with relays in which nothing goes wrong by chance, and its {@link LiveClient}s. */
final class ReachRun {
    static final long TTL_MILLIS = 10_000;
    static final long LONGEST_ELECTION_MILLIS = 1_500;

    private static final long SHORTEST_ELECTION_MILLIS = 500;
    private static final long START_MILLIS = 1_000;
    private static final long PATIENCE_MILLIS = 60_000;

    /** What happens to one node. */
    enum Mishap {
        /** The process ends, and its machine refuses connections. */
        CRASH,
        /** The machine stops, and answers nothing. */
        POWER_LOSS,
        PAUSE,
        CUT_FROM_CLIENTS,
        CUT_FROM_NODES,
        CUT_FROM_ALL
    }

    final World world;
    final Chance chance;
    final SimCluster cluster;
    final List<LiveClient> clients = new ArrayList<>();

    private ReachRun(long seed) {
        Set<Schedule.Trait> traits = Set.of(Schedule.Trait.PUNCTUAL, Schedule.Trait.RELAYS);
        int nodes = seed % 3 == 0 ? 5 : 3;
        world =
                new World(
                        new Schedule(
                                seed, nodes, 0, 1, Schedule.Workload.MUTEXES, List.of(), traits));
        chance = world.chance;
        cluster = new SimCluster(world);
    }

    /**
     * Runs the script on a cluster that has a leader.
     *
     * @throws Violation if a check fails
     */
    static void run(long seed, Consumer<ReachRun> script) {
        ReachRun run = new ReachRun(seed);
        LogWatch logs = LogWatch.start(run.world.timeline);
        try {
            run.pass(START_MILLIS);
            script.accept(run);
        } finally {
            run.world.threads.killAll();
            logs.end();
        }
    }

    /** Adds a client, which does nothing until it is started. */
    LiveClient client(Topology topology, long roundTripMillis) {
        LiveClient client = new LiveClient(this);
        client.reach.topology = topology;
        client.reach.roundTripMillis = roundTripMillis;
        client.reach.pinned = chance.oneOf(cluster.nodes);
        client.reach.isRefused = chance.percent(30);
        client.reach.hasTls = chance.percent(70);
        clients.add(client);
        return client;
    }

    /** Starts the clients, and waits until each holds its lock and has had time to find a spare. */
    void start(long ttlMillis) {
        clients.forEach(client -> client.start(ttlMillis));
        await("a client gets no lock", () -> clients.stream().allMatch(LiveClient::holds));
        pass(chance.between(TTL_MILLIS, 2 * TTL_MILLIS));
    }

    SimNode follower() {
        return chance.oneOf(cluster.nodes.stream().filter(n -> n != cluster.leader()).toList());
    }

    void inflict(Mishap mishap, SimNode node, long millis) {
        world.timeline.trace(node.address, "meets", mishap + " for " + millis + " ms");
        long electionMillis = chance.between(SHORTEST_ELECTION_MILLIS, LONGEST_ELECTION_MILLIS);
        cluster.longestElectionMillis = electionMillis;
        switch (mishap) {
            case CRASH -> node.crash(millis);
            case POWER_LOSS -> {
                cutFromClients(node, millis);
                node.crash(millis);
                // Nor do the other nodes hear of it.
                node.isolate(millis);
            }
            case PAUSE -> node.pause(millis);
            case CUT_FROM_CLIENTS -> cutFromClients(node, millis);
            case CUT_FROM_NODES -> {
                node.isolate(millis);
                if (millis > electionMillis) {
                    world.timeline.inMillis(electionMillis, node::stopLeading);
                }
            }
            case CUT_FROM_ALL -> {
                cutFromClients(node, millis);
                inflict(Mishap.CUT_FROM_NODES, node, millis);
            }
        }
    }

    void cutFromClients(SimNode node, long millis) {
        long untilNanos = world.timeline.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
        clients.forEach(client -> client.reach.cut(node, untilNanos));
    }

    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(world.timeline.nowNanos());
    }

    void pass(long millis) {
        boolean[] isOver = {false};
        world.timeline.inMillis(millis, () -> isOver[0] = true);
        while (!isOver[0]) {
            world.timeline.step();
        }
    }

    void await(String otherwise, BooleanSupplier condition) {
        long endMillis = nowMillis() + PATIENCE_MILLIS;
        while (!condition.getAsBoolean()) {
            Violation.require(nowMillis() < endMillis, "%s: %s", otherwise, clients);
            world.timeline.step();
        }
    }
}
