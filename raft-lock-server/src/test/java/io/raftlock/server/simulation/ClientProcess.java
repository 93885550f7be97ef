package io.raftlock.server.simulation;

import io.raftlock.client.RaftLockClient;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.LossWatcher;
import io.raftlock.client.internal.bridge.Platform;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** What a client runs on: a drifting clock, a loop, threads and sockets, all of which can fail. */
final class ClientProcess implements Loop {
    final int number;

    /** Runs callbacks, and wakes the threads. */
    final Lane application;

    /** Whether it has chosen its cluster, or is part of it. */
    boolean knowsCluster;

    /** Whether it is a gateway, whose connections to its own node meet no trouble. */
    boolean isInsideNode;

    final Reach reach = new Reach();
    Traffic traffic = Traffic.IGNORED;

    private final World world;
    private final SimNetwork network;
    private final DriftingClock clock;
    private final Lane tasks;
    private final Lane sockets;
    private final Set<LossWatcher.Watch> watches = new HashSet<>();

    /** After how many more calls from the loop one throws; 0 for never. */
    private long callsUntilError;

    private boolean isInLoop;
    private boolean isShutDown;
    private long pausedUntilNanos;
    private long cutOffUntilNanos;

    ClientProcess(World world, SimNetwork network) {
        this.world = world;
        this.network = network;
        number = ++world.processes;
        clock = world.chance.clock();
        application = new Lane(world.timeline, clock);
        tasks = new Lane(world.timeline, clock);
        sockets = new Lane(world.timeline, clock);
    }

    RaftLockClient build(RaftLockClient.Builder builder) {
        SplittableRandom random = new SplittableRandom(world.chance.number());
        Platform platform =
                new Platform(
                        this,
                        (address, listener) -> network.connect(this, address.toString(), listener),
                        task -> application.schedule(task, 0),
                        random,
                        random,
                        "simulated",
                        "host",
                        1,
                        () -> {},
                        world.limits);
        try {
            Method build = RaftLockClient.Builder.class.getDeclaredMethod("build", Platform.class);
            build.setAccessible(true); // It is no part of the API.
            return (RaftLockClient) build.invoke(builder, platform);
        } catch (ReflectiveOperationException failure) {
            throw new LinkageError("cannot build a client", failure);
        }
    }

    long trueNanos(Duration time) {
        return clock.trueNanos(Math.min(time.toNanos(), TimeUnit.DAYS.toNanos(1)));
    }

    @Override
    public String toString() {
        return "client " + number;
    }

    // -- faults

    /** Its threads come back in any order. Sometimes the loop alone stands still. */
    void pause(long millis) {
        for (Lane lane :
                List.of(tasks, sockets, application).subList(0, world.chance.percent(30) ? 2 : 3)) {
            long nanos = TimeUnit.MILLISECONDS.toNanos(millis) + world.chance.millisBetween(0, 20);
            lane.pause(nanos);
            pausedUntilNanos = Math.max(pausedUntilNanos, world.timeline.nowNanos() + nanos);
        }
    }

    long pausedUntilNanos() {
        return pausedUntilNanos;
    }

    /** The loop alone stands still, as in code of the application that never returns. */
    void blockLoop(long millis) {
        List.of(tasks, sockets).forEach(lane -> lane.pause(TimeUnit.MILLISECONDS.toNanos(millis)));
    }

    /** Throws an Error at one of the loop's next uses of its clock, timers, threads or sockets. */
    void failSoon() {
        callsUntilError = world.chance.between(1, 60);
    }

    void mayFail() {
        if (isInLoop && callsUntilError > 0 && --callsUntilError == 0) {
            world.count(Feature.CLIENT_ERROR);
            // The restart may fail as well.
            callsUntilError = world.chance.percent(30) ? world.chance.between(1, 5) : 0;
            world.timeline.trace(this, "meets", "an Error");
            // Without memory, no call can end before the next attempt at a restart.
            pausedUntilNanos =
                    Math.max(
                            pausedUntilNanos, world.timeline.nowNanos() + LossWatcher.PERIOD_NANOS);
            throw new InjectedError();
        }
    }

    /** Stands for a heap that is full for a moment. */
    static final class InjectedError extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        static boolean isCauseOf(Throwable failure) {
            return failure instanceof InjectedError || failure.getCause() instanceof InjectedError;
        }
    }

    void cutOff(long millis) {
        cutOffUntilNanos = world.timeline.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    long cutOffUntilNanos() {
        return cutOffUntilNanos;
    }

    void kill() {
        List.of(tasks, sockets, application).forEach(Lane::stop);
        world.threads.kill(application);
        network.died(this);
    }

    // -- the loop

    void onSocket(Runnable event) {
        sockets.run(() -> runInLoop(event));
    }

    private void runInLoop(Runnable task) {
        isInLoop = true;
        task.run();
        isInLoop = false;
    }

    @Override
    public long nanoTime() {
        mayFail();
        return tasks.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        mayFail();
        if (isShutDown) {
            throw new RejectedExecutionException("the loop has ended");
        }
        tasks.schedule(() -> runInLoop(task), 0);
    }

    @Override
    public Timer schedule(Runnable task, long delayNanos) {
        mayFail();
        Violation.require(isInLoop, "a timer is set outside the loop");
        boolean[] isCancelled = {false};
        tasks.schedule(
                () -> {
                    if (!isCancelled[0]) {
                        runInLoop(task);
                    }
                },
                delayNanos);
        return () -> isCancelled[0] = true;
    }

    @Override
    public boolean inLoop() {
        return isInLoop;
    }

    @Override
    public void shutDown() {
        isShutDown = true;
        tasks.schedule(() -> List.of(tasks, sockets).forEach(Lane::stop), 0);
    }

    // -- threads

    @Override
    public void park(Object blocker, long nanos) {
        world.threads.park(nanos);
    }

    @Override
    public void unpark(Thread thread) {
        mayFail();
        world.threads.unpark(thread);
    }

    @Override
    public void startThread(String name, Runnable task) {
        world.threads.start(application, task);
    }

    @Override
    public void watch(LossWatcher.Watch watch) {
        watches.add(watch);
        checkIn(watch, 0);
    }

    private void checkIn(LossWatcher.Watch watch, long nanos) {
        application.schedule(
                () -> {
                    if (watches.contains(watch)) {
                        checkIn(
                                watch,
                                Math.max(1_000, Math.min(LossWatcher.PERIOD_NANOS, watch.check())));
                    }
                },
                nanos);
    }

    @Override
    public void unwatch(LossWatcher.Watch watch) {
        watches.remove(watch);
    }
}
