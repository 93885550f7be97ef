package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.RaftLockClient;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** One run of a {@link Load}: a punctual cluster with tiny limits, and what is expected of it. */
final class LoadRun {
    private static final long START_MILLIS = 2_000;

    final World world;
    final Chance chance;
    final SimCluster cluster;
    final SimGateways gateways;

    /** A client and its process. */
    final class Application {
        final ClientProcess process = new ClientProcess(world, cluster.network);
        final RaftLockClient client;

        private Application(RaftLockClient.Builder builder) {
            client =
                    process.build(
                            builder.endpoints(cluster.addresses())
                                    .callbackExecutor(
                                            task -> process.application.schedule(task, 0)));
        }

        /** Runs the task on a thread, again and again until the run ends. */
        void repeat(Runnable task) {
            world.threads.start(
                    process.application,
                    () -> {
                        task.run();
                        repeat(task);
                    });
        }
    }

    LoadRun(long seed) {
        world =
                new World(
                        new Schedule(
                                seed,
                                3,
                                0,
                                12,
                                Schedule.Workload.MUTEXES,
                                List.of(),
                                Set.of(
                                        Schedule.Trait.PUNCTUAL,
                                        Schedule.Trait.TINY_LIMITS,
                                        Schedule.Trait.RELAYS)));
        chance = world.chance;
        cluster = new SimCluster(world);
        gateways = new SimGateways(world, cluster);
    }

    void run(Consumer<LoadRun> load, long millis) {
        LogWatch logs = LogWatch.start(world.timeline);
        try {
            world.timeline.inMillis(START_MILLIS, () -> load.accept(this));
            while (world.timeline.nowNanos()
                    < TimeUnit.MILLISECONDS.toNanos(START_MILLIS + millis)) {
                world.timeline.step();
            }
        } finally {
            world.threads.killAll();
            logs.end();
        }
    }

    /** Its keep-alives are too rare to hide a lost push. */
    Application application() {
        return application(Duration.ofSeconds(30));
    }

    Application application(Duration ttl) {
        return new Application(RaftLockClient.builder().sessionTtl(ttl));
    }

    /** Returns what has to be run at least once in each such time, from now on. */
    Runnable expectEvery(long millis, String what) {
        AtomicLong count = new AtomicLong();
        Runnable happened =
                () -> {
                    long seen = count.incrementAndGet();
                    world.timeline.inMillis(
                            millis,
                            () ->
                                    require(
                                            count.get() > seen,
                                            "no progress for %d ms: %s",
                                            millis,
                                            what));
                };
        happened.run();
        return happened;
    }

    void every(long millis, Runnable event) {
        world.timeline.inMillis(
                millis,
                () -> {
                    event.run();
                    every(millis, event);
                });
    }

    /** Blocks a thread of an application. */
    void sleep(long millis) {
        long endNanos = world.timeline.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (world.timeline.nowNanos() < endNanos) {
            world.threads.park(endNanos - world.timeline.nowNanos() + 1_000);
        }
    }

    /** Waits for a future on a thread of an application. */
    <T> T await(CompletableFuture<T> future) {
        while (!future.isDone()) {
            sleep(20);
        }
        return future.join();
    }
}
