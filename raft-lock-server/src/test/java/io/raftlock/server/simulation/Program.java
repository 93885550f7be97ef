package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.Credentials;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.LossReason;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.client.SessionExpiredException;
import io.raftlock.client.UnavailablePolicy;
import io.raftlock.protocol.LockName;
import io.raftlock.server.simulation.Beliefs.Belief;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A program with a real client, which its callers use through the public API alone. */
final class Program {
    /** What the scheduling of its threads may add to the time of a call. */
    private static final Duration LATE_WAKE_UPS = Duration.ofMillis(100);

    private static final Duration STARTUP_ALLOWANCE = Duration.ofSeconds(3);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

    final World world;
    final ClientProcess process;
    final RaftLockClient client;
    final Duration requestTimeout;
    final boolean refusesInOutage;
    final boolean asyncRelease;
    final Releases releases;
    final Set<LockName> mayHoldLocally = new HashSet<>();
    private final Chance chance;

    /** Whether it says so little that its session lives by keep-alives. */
    private final boolean isQuiet;

    private long startupEndNanos;

    /**
     * A client that is refused a session hangs up, and its next call connects as a first one does.
     */
    private boolean mayHaveHungUp;

    private int callers;
    private boolean isFinishing;
    private boolean isClosing;
    private boolean isDenied;
    private boolean isDead;

    Program(
            World world,
            SimNetwork network,
            String[] endpoints,
            Optional<Credentials> credentials) {
        this.world = world;
        chance = world.chance;
        process = new ClientProcess(world, network);
        requestTimeout = chance.duration(200, 3_000);
        refusesInOutage = chance.percent(10);
        asyncRelease = chance.percent(25);
        releases = new Releases(world);
        isQuiet = world.isQuiet && chance.percent(60);
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .endpoints(endpoints)
                        .cluster(SimCluster.NAME)
                        .clientName("sim-" + chance.between(0, 1))
                        // No longer than the shortest grace period of a restored cluster.
                        .sessionTtl(chance.duration(600, chance.percent(50) ? 2_000 : 10_000))
                        .requestTimeout(requestTimeout)
                        .whenUnavailable(
                                refusesInOutage ? UnavailablePolicy.REFUSE : UnavailablePolicy.WAIT)
                        .asyncRelease(asyncRelease)
                        .callbackExecutor(task -> later(Duration.ZERO, task));
        credentials.ifPresent(builder::credentials);
        client = process.build(builder);
        world.beliefs.watch(this);
        int mostCallers = world.handsOff() ? 6 : 3;
        for (long more = chance.between(1, mostCallers); more > 0; more--) {
            startCaller(world.schedule.workload());
        }
    }

    private void startCaller(Schedule.Workload workload) {
        callerStarted();
        if (workload == Schedule.Workload.ELECTIONS && chance.percent(70)) {
            afterPause(new Candidacy(this)::begin);
        } else if (chance.percent(workload.threadsPercent)) {
            onThread(new ThreadCaller(this), this::callerEnded);
        } else {
            new AsyncCaller(this).next();
        }
    }

    // -- its life

    void callerStarted() {
        callers++;
    }

    void callerEnded() {
        callers--;
    }

    /** Whether all its calls have ended. */
    boolean isIdle() {
        return isDead || callers == 0;
    }

    /** Lets the callers end what they do, and start nothing new. */
    void finish() {
        isFinishing = true;
    }

    boolean isStopping() {
        return isFinishing || isClosing;
    }

    boolean isClosing() {
        return isClosing;
    }

    /** Whether the cluster no longer accepts its credentials. */
    boolean isDenied() {
        return isDenied;
    }

    /** Closes the client, whatever its callers are doing. */
    void close() {
        if (isClosing || isDead) {
            return;
        }
        isClosing = true;
        callerStarted();
        Duration patience = chance.percent(50) ? Duration.ZERO : chance.duration(1, 1_000);
        onThread(() -> close(patience), this::callerEnded);
    }

    private void close(Duration patience) {
        long beganNanos = world.timeline.nowNanos();
        client.close(patience);
        checkOnTime(beganNanos, patience.plus(CLOSE_LIMIT), "a close");
        world.count(patience.isZero() ? Feature.CLOSE : Feature.GRACEFUL_CLOSE);
    }

    void kill() {
        isDead = true;
        process.kill();
        world.beliefs.forget(this);
    }

    // -- for its callers

    /** Draws how long a caller works under a lock, or between two. */
    Duration pause() {
        if (isStopping()) {
            return chance.duration(0, 5);
        }
        if (world.isHot() && chance.percent(98)) {
            return chance.duration(0, chance.percent(80) ? 2 : 100);
        }
        if (world.handsOff() && chance.percent(80)) {
            return chance.duration(0, 20);
        }
        return chance.duration(0, isQuiet ? 8_000 : chance.percent(8) ? 2_000 : 60);
    }

    void later(Duration delay, Runnable task) {
        process.application.schedule(task, delay.toNanos());
    }

    void afterPause(Runnable task) {
        later(pause(), task);
    }

    void onThread(Runnable blocking, Runnable afterwards) {
        world.threads.start(
                process.application,
                () -> {
                    blocking.run();
                    afterwards.run();
                });
    }

    /** May end early, as by an interrupt. */
    void sleep(Duration time) {
        world.threads.park(time.toNanos());
    }

    /** Makes a blocking call, during which the thread is sometimes interrupted. */
    boolean interruptedAtTimes(Callable<Boolean> call) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        Thread caller = Thread.currentThread();
        if (chance.percent(20)) {
            later(
                    chance.duration(0, chance.percent(50) ? 10 : 300),
                    () -> {
                        if (!isOver.get()) {
                            caller.interrupt();
                        }
                    });
        }
        try {
            return call.call();
        } finally {
            isOver.set(true);
            Thread.interrupted();
        }
    }

    void extend(Belief held, Consumer<Duration> extension) {
        held.extending(true);
        try {
            extension.accept(chance.duration(10, chance.percent(50) ? 100 : 2_000));
            world.count(Feature.EXTENSION);
        } catch (RuntimeException failure) {
            if (failure instanceof LockLostException lost
                    && lost.reason() == LossReason.NO_LONGER_HELD) {
                held.checkMayHaveEnded();
            }
            expectOfHold(failure);
        }
        held.extending(false);
    }

    // -- what the API promises

    /** Returns how much longer than usual a timed try may take, because the client is new. */
    Duration startupAllowance(long beganNanos) {
        // The allowance began with the first acquire, and so before the end of any try.
        if (startupEndNanos == 0 || mayHaveHungUp) {
            mayHaveHungUp &= client.sessionId().isEmpty();
            startupEndNanos =
                    Math.max(world.timeline.nowNanos(), process.pausedUntilNanos())
                            + process.trueNanos(STARTUP_ALLOWANCE);
        }
        return beganNanos < startupEndNanos ? STARTUP_ALLOWANCE : Duration.ZERO;
    }

    void checkOnTime(long beganNanos, Duration limit, String what) {
        long tookNanos =
                world.timeline.nowNanos() - Math.max(beganNanos, process.pausedUntilNanos());
        require(
                tookNanos <= process.trueNanos(limit.plus(LATE_WAKE_UPS)),
                "%s takes %d ns instead of %s",
                what,
                tookNanos,
                limit);
    }

    /** Checks that a call for a hold may fail like this. */
    void expectOfHold(Throwable failure) {
        if (failure instanceof LockLostException lost) {
            switch (lost.reason()) {
                case MAX_HOLD_REACHED -> world.count(Feature.MAX_HOLD_REACHED);
                case FORCED -> world.count(Feature.FORCED_RELEASE);
                case LEASE_RAN_OUT, SESSION_EXPIRED -> world.count(Feature.SESSION_LOST);
                case CLIENT_CLOSED -> expect(isClosing, failure);

                case SESSION_CLOSED -> world.count(Feature.SESSION_ENDED_BY_OPERATOR);
                case NO_LONGER_HELD -> {}
            }
        } else if (failure instanceof LockRefusedException refused) {
            expect(refused.code() == RefusalCode.INCOMPATIBLE, failure);
        } else {
            expect(isClosing && failure instanceof OutcomeUnknownException, failure);
        }
    }

    /** Checks that a call with the request timeout may fail like this. */
    void expectOfCommand(Throwable failure) {
        if (!(failure instanceof ClusterUnavailableException
                || failure instanceof OutcomeUnknownException)) {
            expectOfRequest(failure);
        }
    }

    /** Checks that any call which needs a session may fail like this. */
    void expectOfRequest(Throwable failure) {
        if (failure instanceof LockRefusedException refused) {
            expectRefusal(refused);
        } else if (failure instanceof IllegalStateException) {
            // An internal error has a cause.
            expect(isClosing && failure.getCause() == null, failure);
        } else {
            expect(failure instanceof SessionExpiredException, failure);
        }
    }

    private void expectRefusal(LockRefusedException refused) {
        mayHaveHungUp |= client.sessionId().isEmpty();
        switch (refused.code()) {
            case DEADLOCK -> world.count(Feature.DEADLOCK_REFUSED);
            case LIMIT_REACHED -> world.count(Feature.QUOTA_REACHED);
            case DENIED -> {
                isDenied = true;
                expect(world.history.user().isPresent() || world.history.isRestored(), refused);
                world.count(Feature.USER_WITHDRAWN);
            }
            case WRONG_KIND, UPGRADE_NOT_ALLOWED, INCOMPATIBLE, CANCELLED -> {}
            // No caller asks for what it holds, or for anything invalid.
            default -> expect(false, refused);
        }
    }

    private static void expect(boolean isDocumented, Throwable failure) {
        if (!isDocumented && !ClientProcess.InjectedError.isCauseOf(failure)) {
            throw Violation.of(failure);
        }
    }
}
