package io.raftlock.server.simulation;

import io.raftlock.client.RaftLockClient;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.Platform;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** What a client runs on: a drifting clock, a loop, threads and sockets, all of which can fail. */
final class ClientProcess implements Loop {
    final int number;

    /** Runs callbacks, and wakes the threads. */
    final Lane application;

    private final World world;
    private final SimNetwork network;
    private final DriftingClock clock;
    private final Lane tasks;
    private final Lane sockets;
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
                        () -> {});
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
        return tasks.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        if (isShutDown) {
            throw new RejectedExecutionException("the loop has ended");
        }
        tasks.schedule(() -> runInLoop(task), 0);
    }

    @Override
    public Timer schedule(Runnable task, long delayNanos) {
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
        world.threads.unpark(thread);
    }

    @Override
    public void startThread(String name, Runnable task) {
        world.threads.start(application, task);
    }
}
