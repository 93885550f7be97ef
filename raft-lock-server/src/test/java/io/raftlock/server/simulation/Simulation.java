package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Runs one schedule: first everything goes wrong that is in it, then nothing does any more. */
final class Simulation {
    /** What one run did. */
    record Result(
            long steps, long entries, long grants, long trueNanos, Map<Feature, Long> exercised) {}

    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long AFTER_FAULTS_MILLIS = 1_500;
    private static final long CHECK_MILLIS = 200;

    /** Covers the holder's time to stop, and the recovery of the cluster from its last faults. */
    private static final long ENDING_SLACK_MILLIS = 12_000;

    private final World world;
    private final Timeline timeline;
    private final Schedule schedule;
    private final SimCluster cluster;
    private final SimOperator operator;
    private final String[] endpoints;
    private final List<GatewayUser> gatewayUsers = new ArrayList<>();

    /** All that were ever started. */
    private final List<Program> programs = new ArrayList<>();

    /** One for each client of the schedule. */
    private final List<Program> running = new ArrayList<>();

    private Simulation(Schedule schedule) {
        this.schedule = schedule;
        world = new World(schedule);
        timeline = world.timeline;
        cluster = new SimCluster(world);
        operator = new SimOperator(world, cluster);
        endpoints =
                schedule.has(Schedule.Trait.FOREIGN_NODE)
                        ? cluster.network.addForeignNode()
                        : cluster.addresses();
    }

    /**
     * Returns what the run did.
     *
     * @throws Violation if it broke a promise
     */
    static Result run(Schedule schedule) {
        Simulation simulation = new Simulation(schedule);
        LogWatch logs = LogWatch.start(simulation.timeline);
        try {
            return simulation.run();
        } finally {
            simulation.world.threads.killAll();
            logs.end();
        }
    }

    private Result run() {
        for (int client = 0; client < schedule.clients(); client++) {
            running.add(startProgram());
        }
        if (schedule.has(Schedule.Trait.GATEWAYS)) {
            startGatewayUsers();
        }
        long at = 500;
        for (Fault fault : schedule.faults()) {
            at += fault.afterMillis();
            timeline.inMillis(at, () -> inflict(fault));
        }
        if (world.chance.percent(schedule.workload().operatorPercent)) {
            operator.workFor(at + AFTER_FAULTS_MILLIS);
        }
        while (timeline.nowNanos() < TimeUnit.MILLISECONDS.toNanos(at + AFTER_FAULTS_MILLIS)) {
            runFor(CHECK_MILLIS);
            for (int client = 0; client < running.size(); client++) {
                if (schedule.has(Schedule.Trait.CLIENT_ERRORS) && world.chance.percent(4)) {
                    running.get(client).process.failSoon();
                }
                if (running.get(client).isDenied()) {
                    replace(client).close();
                }
            }
        }
        finish();
        return new Result(
                timeline.steps(),
                world.history.entries(),
                world.history.grants(),
                timeline.nowNanos(),
                world.exercised);
    }

    private void startGatewayUsers() {
        SimGateways gateways = new SimGateways(world, cluster);
        GatewayUser.Habits habits =
                new GatewayUser.Habits(
                        () -> List.of(world.chance.oneOf(world.locks)),
                        () -> world.chance.between(5, world.chance.percent(30) ? 100 : 3_000),
                        70,
                        () -> {});
        gatewayUsers.add(new HttpUser(gateways, habits));
        gatewayUsers.add(new RedisUser(gateways, habits, 1_000));
        gatewayUsers.forEach(GatewayUser::next);
    }

    private void runFor(long millis) {
        long endNanos = timeline.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (timeline.nowNanos() < endNanos) {
            timeline.step();
        }
    }

    private Program startProgram() {
        boolean hasUsers =
                schedule.faults().stream().anyMatch(fault -> fault.kind() == Fault.Kind.WITHDRAW);
        Program program =
                new Program(
                        world,
                        cluster.network,
                        endpoints,
                        hasUsers ? Optional.of(operator.credentials()) : Optional.empty());
        programs.add(program);
        limitReach(program.process.reach);
        return program;
    }

    private void limitReach(Reach reach) {
        Chance chance = world.chance;
        if (schedule.has(Schedule.Trait.PARTIAL_REACH)) {
            reach.isRefused = chance.percent(50);
            SimNode reached = chance.oneOf(cluster.nodes);
            for (SimNode node : cluster.nodes) {
                if (node != reached && chance.percent(60)) {
                    reach.unreachable.add(node.address);
                }
            }
        }
    }

    /** Starts another program in the place of one, which is returned. */
    private Program replace(int client) {
        return running.set(client, startProgram());
    }

    private void inflict(Fault fault) {
        SimNode node = cluster.nodes.get(fault.target() % cluster.nodes.size());
        int client = fault.target() % running.size();
        timeline.trace(node.address, "or a client meets", fault);
        switch (fault.kind()) {
            case ELECT -> cluster.elect(node);
            case CRASH -> node.crash(fault.millis());
            case PAUSE -> node.pause(fault.millis());
            case ISOLATE -> node.isolate(fault.millis());
            case LAG -> node.lag(fault.millis());
            case SNAPSHOT -> {
                node.save();
                cluster.backUp();
            }
            case INSTALL -> Optional.ofNullable(cluster.leader()).ifPresent(node::install);
            case KILL_CLIENT -> replace(client).kill();
            case CLOSE_CLIENT -> replace(client).close();
            case PAUSE_CLIENT -> running.get(client).process.pause(fault.millis());
            case CUT_OFF -> running.get(client).process.cutOff(fault.millis());
            case LOSSY -> cluster.network.beLossy(fault.millis());
            case RESET -> cluster.network.resetAll();
            case STALL -> cluster.stall(fault.millis());
            case REFUSE -> cluster.refuse(fault.millis());
            case WITHDRAW -> operator.withdrawUser();
            case EVICT -> running.get(client).client.sessionId().ifPresent(operator::evict);
            case REFOUND -> cluster.refound(fault.target() % 2 == 0);
            case BLACKOUT -> cluster.nodes.forEach(each -> each.crash(fault.millis()));
        }
    }

    /** With the faults over, every call ends and nothing is left. */
    private void finish() {
        cluster.heal();
        awaitEndings();
        programs.forEach(Program::finish);
        gatewayUsers.forEach(GatewayUser::finish);
        await("a call has not ended", () -> programs.stream().allMatch(Program::isIdle));
        // While the sessions last: their end would also end what a client has forgotten.
        await("a lock is left", () -> world.history.state().locks().isEmpty());
        programs.forEach(Program::close);
        await("a client does not close", () -> programs.stream().allMatch(Program::isIdle));
        await("a session or a deadline is left", this::isEmpty);
        long counted = world.history.counted();
        require(
                world.countedAtLeast <= counted && counted <= world.countedAtMost,
                "latches are counted down by %d instead of %d to %d",
                counted,
                world.countedAtLeast,
                world.countedAtMost);
        for (SimNode node : cluster.nodes) {
            node.applyTo(cluster.commitIndex());
            world.history.checkState(node.read(LockStateMachine::snapshot));
        }
    }

    /** No session that an operator is ending outlasts its lease, whatever its client sends. */
    private void awaitEndings() {
        List<SessionRecord> ending =
                world.history.state().sessions().stream()
                        .filter(session -> session.ending() != null)
                        .toList();
        long startNanos = timeline.nowNanos();
        for (SessionRecord session : ending) {
            while (!world.history.isEnded(session.id())) {
                require(
                        TimeUnit.NANOSECONDS.toMillis(timeline.nowNanos() - startNanos)
                                < session.ttlMillis() + ENDING_SLACK_MILLIS,
                        "the ending session %s outlasts its lease",
                        session.id());
                runFor(CHECK_MILLIS);
            }
        }
    }

    private void await(String otherwise, BooleanSupplier condition) {
        long deadline = timeline.nowNanos() + CALM_NANOS;
        while (!condition.getAsBoolean()) {
            require(
                    timeline.nowNanos() < deadline,
                    "after a minute without faults, %s: %s",
                    otherwise,
                    world.history.state());
            operator.liftAllQuotas();
            runFor(CHECK_MILLIS);
        }
    }

    private boolean isEmpty() {
        Snapshot state = world.history.state();
        return state.sessions().isEmpty()
                && state.locks().isEmpty()
                && cluster.leader() != null
                && cluster.leader().isWorking()
                && !cluster.leader().read(LockStateMachine::hasDeadlines);
    }
}
