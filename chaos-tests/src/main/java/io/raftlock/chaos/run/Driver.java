package io.raftlock.chaos.run;

import io.raftlock.chaos.checker.InternalCheck;
import io.raftlock.chaos.client.ClientProcess;
import io.raftlock.chaos.fault.FaultTimeline;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Phase;
import io.raftlock.chaos.node.ChaosNode;
import io.raftlock.chaos.report.Progress;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.schedule.Step;

import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Takes a run through its phases. A single thread performs all actions on nodes and clients, so
 * that they have an order.
 */
final class Driver {
    private static final long TICK_NANOS = 20_000_000;
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final Duration START_BOUND = Duration.ofSeconds(90);
    private static final Duration RECOVERY_BOUND = Duration.ofSeconds(60);
    private static final Duration STOP_BOUND = Duration.ofSeconds(15);
    private static final Duration SWEEP_BOUND = Duration.ofSeconds(30);
    private static final Duration HISTORY_BOUND = Duration.ofMinutes(2);
    private static final Duration GRACE = Duration.ofSeconds(20);

    /** After so long without a command, a node closes its session for a Redis client. */
    private static final Duration REDIS_IDLE = Duration.ofSeconds(30);

    /** Shorter schedules keep their exact timing, and do not wait for {@link #REDIS_IDLE}. */
    private static final Duration LONG_SCHEDULE = Duration.ofMinutes(2);

    /** A call this old delays the next fault, so that outages do not add up to its deadline. */
    private static final Duration BACKLOG_AGE = Duration.ofSeconds(15);

    private static final int MAX_LOAD_PER_PROCESSOR = 6;

    private final RunProcesses processes;
    private final Schedule schedule;
    private final Recorder recorder;
    private final Watchdog watchdog;
    private final Progress progress;
    private final PhaseDurations durations;
    private final long beganNanos = System.nanoTime();
    private FaultTimeline timeline;
    private Phase phase = Phase.START;
    private long phaseNanos;
    private long nextSecondNanos = beganNanos;
    private long answeredBefore;

    Driver(
            RunProcesses processes,
            Schedule schedule,
            Recorder recorder,
            Watchdog watchdog,
            Progress progress,
            PhaseDurations durations) {
        this.processes = processes;
        this.schedule = schedule;
        this.recorder = recorder;
        this.watchdog = watchdog;
        this.progress = progress;
        this.durations = durations;
        timeline = timelineOf(List.of());
    }

    private FaultTimeline timelineOf(List<Step> steps) {
        return new FaultTimeline(
                schedule.with(steps),
                System.nanoTime(),
                processes.faults(),
                processes::standing,
                recorder);
    }

    /** Runs all phases. Records each condition that is not met in time. */
    void run() {
        begin(Phase.START);
        processes.nodes().values().forEach(ChaosNode::start);
        until("a node leads", START_BOUND, () -> processes.watcher().leader().isPresent());
        if (schedule.tls()) {
            addUsers();
        }
        if (!schedule.upgrades()) {
            processes.limitReach(schedule);
        }
        processes.clients().values().forEach(ClientProcess::start);
        until("each client has had a successful call", START_BOUND, this::allClientsAnswered);
        pass(durations.warmUp());
        begin(Phase.BASELINE);
        pass(baseline(schedule, durations));
        begin(Phase.FAULTS);
        injectFaults();
        begin(Phase.RECOVERY);
        timeline.endAll();
        until("all nodes run and follow one leader", RECOVERY_BOUND, this::isWhole);
        pass(durations.settle());
        outwaitLongHolds();
        begin(Phase.FINAL);
        letGo();
        sweep();
        readLockHistories();
        begin(Phase.STOP);
        stopNodes();
        progress.end();
    }

    private void injectFaults() {
        Duration length = Duration.ofMillis(schedule.lengthMillis());
        Duration maxPauses = isLongRun() ? length : Duration.ZERO;
        timeline = timelineOf(schedule.steps());
        timeline.allowPauses(maxPauses, this::isMajorityUp, this::hasBacklog);
        Duration bound = length.plus(maxPauses).plusSeconds(120);
        if (schedule.upgrades()) {
            // Nodes of an earlier release may not relay.
            until("the upgrade is complete", bound, () -> timeline.isOver() || isUpgraded());
            processes.limitReach(schedule);
        }
        until(
                "the faults are over",
                bound.minusNanos(System.nanoTime() - phaseNanos),
                timeline::isOver);
    }

    private boolean isUpgraded() {
        return processes.nodes().values().stream().allMatch(ChaosNode::runsThisBuild) && isWhole();
    }

    private boolean hasBacklog() {
        return recorder.hasOpenCallFromBefore(System.nanoTime() - BACKLOG_AGE.toNanos());
    }

    private boolean isMajorityUp() {
        return processes.nodes().keySet().stream().filter(this::isUp).count()
                > schedule.nodes() / 2;
    }

    /** Whether a node responds and has finished starting. */
    private boolean isUp(String node) {
        return freshStatus(node).filter(seen -> !seen.role().equals("UNINITIALIZED")).isPresent();
    }

    private Optional<Event.NodeSeen> freshStatus(String node) {
        return processes.watcher().silentFor(node).toNanos() < SECOND_NANOS
                ? processes.watcher().latest(node)
                : Optional.empty();
    }

    private boolean isLongRun() {
        return schedule.lengthMillis() >= LONG_SCHEDULE.toMillis();
    }

    private void addUsers() {
        Process program = processes.addUsers(schedule);
        until("the users have been added", START_BOUND, () -> !program.isAlive());
        boolean isSecured = !program.isAlive() && program.exitValue() == 0;
        program.destroyForcibly();
        recorder.accept(
                new Event.Noted(
                        System.nanoTime(),
                        isSecured ? Event.Noted.SECURED : InternalCheck.INTERNAL,
                        "users",
                        isSecured
                                ? "all ports use TLS, and a caller without credentials is refused"
                                : "the cluster was not secured: see users.err"));
    }

    /** A long hold of a hot lock can block all its callers for longer than the settling lasts. */
    private void outwaitLongHolds() {
        long end =
                System.nanoTime()
                        + Duration.ofMillis(2 * Clients.longestTtlMillis(schedule)).toNanos();
        while (!recorder.haveAllSucceededSince(phaseNanos) && System.nanoTime() - end < 0) {
            tick();
        }
    }

    private boolean allClientsAnswered() {
        return processes.clients().values().stream()
                .allMatch(each -> recorder.hasAnswered(each.client()));
    }

    private boolean isWhole() {
        Collection<ChaosNode> nodes = processes.nodes().values();
        Set<String> leaders = new HashSet<>();
        nodes.forEach(node -> leaders.add(freshLeader(node.name())));
        return nodes.stream().allMatch(ChaosNode::isRunning)
                && leaders.size() == 1
                && !leaders.contains("");
    }

    /**
     * Returns the leader that a node reported in this phase. An earlier report may come from
     * another process.
     */
    private String freshLeader(String node) {
        return freshStatus(node)
                .filter(seen -> seen.atNanos() - phaseNanos > 0)
                .map(Event.NodeSeen::leader)
                .orElse("");
    }

    /** Stops all clients. The sessions of dead clients must expire. */
    private void letGo() {
        List<ClientProcess> running =
                processes.clients().values().stream().filter(ClientProcess::isRunning).toList();
        running.forEach(ClientProcess::stop);
        until(
                "all clients have stopped",
                STOP_BOUND,
                () -> running.stream().noneMatch(ClientProcess::isRunning));
        awaitEmpty();
    }

    private void awaitEmpty() {
        long ofRedis = Clients.countOfRedis(schedule) * schedule.nodes();
        boolean awaitsRedis = ofRedis > 0 && isLongRun();
        Duration bound = GRACE.plusMillis(2 * Clients.longestTtlMillis(schedule));
        until(
                "no node has sessions, holds or waits",
                awaitsRedis ? bound.plus(REDIS_IDLE) : bound,
                () -> isEmpty(awaitsRedis ? 0 : ofRedis));
    }

    /** Checks with a new client that every lock is free. */
    private void sweep() {
        ClientProcess sweeper = processes.sweeper();
        sweeper.start();
        until("the final client has tried all locks", SWEEP_BOUND, recorder::hasSwept);
        if (sweeper.isRunning()) {
            sweeper.stop();
        }
        until("the final client has stopped", STOP_BOUND, () -> !sweeper.isRunning());
        awaitEmpty();
    }

    private void readLockHistories() {
        Process program = processes.readLockHistories();
        until("the lock histories have been read", HISTORY_BOUND, () -> !program.isAlive());
        if (!program.isAlive() && program.exitValue() == 0) {
            processes.recordLockHistories();
        } else {
            program.destroyForcibly();
            recorder.accept(
                    new Event.Noted(
                            System.nanoTime(),
                            InternalCheck.INTERNAL,
                            "lock history",
                            "a node did not report all of it: see lock-history.err"));
        }
    }

    private boolean isEmpty(long idleSessions) {
        return processes.nodes().keySet().stream()
                .allMatch(
                        node ->
                                processes
                                        .watcher()
                                        .latest(node)
                                        .filter(seen -> seen.sessions() <= idleSessions)
                                        .filter(seen -> seen.holds() + seen.waiters() == 0)
                                        .isPresent());
    }

    /**
     * Stops the leader last, so that it does not transfer its leadership to a node that stops too.
     */
    private void stopNodes() {
        String leader = processes.standing().view().leader().orElse("");
        stopMatching(node -> !node.name().equals(leader));
        stopMatching(node -> true);
    }

    private void stopMatching(Predicate<ChaosNode> which) {
        List<ChaosNode> running =
                processes.nodes().values().stream()
                        .filter(ChaosNode::isRunning)
                        .filter(which)
                        .toList();
        running.forEach(ChaosNode::stop);
        until(
                "nodes have stopped",
                STOP_BOUND,
                () -> running.stream().noneMatch(ChaosNode::isRunning));
    }

    private void begin(Phase next) {
        phase = next;
        phaseNanos = System.nanoTime();
        recorder.accept(new Event.PhaseBegan(phaseNanos, next));
    }

    private void pass(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0) {
            tick();
        }
    }

    private void until(String what, Duration usual, BooleanSupplier condition) {
        boolean isHealed = phase.compareTo(Phase.RECOVERY) >= 0;
        Duration most = durations.patience();
        Duration bound = isHealed && usual.compareTo(most) > 0 ? most : usual;
        long end = System.nanoTime() + bound.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                recorder.accept(
                        new Event.Noted(
                                System.nanoTime(),
                                InternalCheck.INTERNAL,
                                phase.toString(),
                                "not within %d s: %s".formatted(bound.toSeconds(), what)));
                return;
            }
            tick();
        }
    }

    private void tick() {
        long now = System.nanoTime();
        processes.tick();
        timeline.tick(now);
        if (now - nextSecondNanos >= 0) {
            nextSecondNanos = now + SECOND_NANOS;
            watchdog.look(now, timeline.hit());
            noteOverload(now);
            show(now);
        }
        LockSupport.parkNanos(TICK_NANOS);
    }

    /**
     * Overload delays every step of a node, but not a thread that only sleeps, so it is no stall.
     */
    private void noteOverload(long nowNanos) {
        OperatingSystemMXBean machine = ManagementFactory.getOperatingSystemMXBean();
        double load = machine.getSystemLoadAverage();
        if (load > MAX_LOAD_PER_PROCESSOR * machine.getAvailableProcessors()) {
            recorder.accept(
                    new Event.Noted(
                            nowNanos,
                            Event.Noted.OVERLOAD,
                            "machine",
                            "load average %.1f".formatted(load)));
        }
    }

    private void show(long nowNanos) {
        long answered = recorder.answered();
        FaultTimeline.Standing standing = processes.standing();
        Collection<ChaosNode> nodes = processes.nodes().values();
        List<String> faults = timeline.now();
        progress.show(
                Duration.ofNanos(nowNanos - beganNanos),
                "%s, %d ops/s, %s, %d of %d up, %d anomalies%s"
                        .formatted(
                                phase.toString().toLowerCase(Locale.ROOT),
                                answered - answeredBefore,
                                standing.leader(),
                                nodes.stream().filter(ChaosNode::isRunning).count(),
                                nodes.size(),
                                recorder.complaints(),
                                faults.isEmpty() ? "" : ", " + String.join(" + ", faults)));
        answeredBefore = answered;
    }

    /** A lighter load needs longer until each kind of call has succeeded. */
    private static Duration baseline(Schedule schedule, PhaseDurations durations) {
        return durations
                .baseline()
                .multipliedBy(Schedule.FULL_LOAD)
                .dividedBy(schedule.loadPercent());
    }

    /** Estimates how long a run takes. */
    static Duration expected(Schedule schedule, PhaseDurations durations) {
        return Duration.ofMillis(schedule.lengthMillis())
                .plus(baseline(schedule, durations))
                .plus(durations.settle())
                .plusSeconds(25);
    }
}
