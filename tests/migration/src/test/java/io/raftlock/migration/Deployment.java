package io.raftlock.migration;

import io.raftlock.harness.host.Await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Instances that increment one counter, with a read and a later write, under a lock. */
final class Deployment implements AutoCloseable {
    private static final Duration BOUND = Duration.ofMinutes(2);
    private static final Duration WORK = Duration.ofMillis(5);
    private static final int INSTANCES = 3;
    private static final int UPDATES_PER_STEP = 10;

    private final AtomicLong counter = new AtomicLong();
    private final AtomicLong updates = new AtomicLong();
    private final List<Instance> instances;
    private volatile boolean isClosed;

    /** One instance's way to lock. It may skip the work, or throw. */
    interface Recipe {
        void run(LockStage stage, Runnable work);
    }

    /** Starts all instances on the old lock service. */
    Deployment(Supplier<Recipe> recipes) {
        instances = Stream.generate(recipes).limit(INSTANCES).map(Instance::new).toList();
        instances.forEach(instance -> instance.thread.start());
    }

    /** Changes the instances one by one, and calls back while the first differs from the others. */
    void rollOut(LockStage stage, Runnable whileMixed) {
        for (Instance instance : instances) {
            instance.stage = stage;
            awaitUpdatesByAll();
            if (instance == instances.get(0)) {
                whileMixed.run();
                awaitUpdatesByAll();
            }
        }
    }

    private void awaitUpdatesByAll() {
        List<Long> before = instances.stream().map(instance -> instance.ownUpdates.get()).toList();
        for (int i = 0; i < INSTANCES; i++) {
            Instance instance = instances.get(i);
            long goal = before.get(i) + UPDATES_PER_STEP;
            try {
                Await.until(
                        "all instances make progress",
                        BOUND,
                        () -> instance.ownUpdates.get() >= goal);
            } catch (RuntimeException stuck) {
                throw new AssertionError("no progress in " + instance.stage, instance.lastFailure);
            }
        }
    }

    /** Stops the instances, and returns how many of their updates the counter lacks. */
    long lostUpdates() {
        close();
        return updates.get() - counter.get();
    }

    @Override
    public void close() {
        isClosed = true;
        for (Instance instance : instances) {
            Await.until("the instance stops", BOUND, () -> !instance.thread.isAlive());
        }
    }

    private final class Instance {
        private final Recipe recipe;
        private final Thread thread = new Thread(this::run);
        private final AtomicLong ownUpdates = new AtomicLong();
        private volatile LockStage stage = LockStage.OLD;
        private volatile RuntimeException lastFailure;

        Instance(Recipe recipe) {
            this.recipe = recipe;
            thread.setDaemon(true);
        }

        private void run() {
            while (!isClosed) {
                try {
                    recipe.run(stage, this::increment);
                } catch (RuntimeException failedRequest) {
                    lastFailure = failedRequest;
                }
                // Redis has no queue, so the others need a gap.
                LockSupport.parkNanos((long) (Math.random() * 4 * WORK.toNanos()));
            }
        }

        private void increment() {
            long value = counter.get();
            LockSupport.parkNanos(WORK.toNanos());
            counter.set(value + 1);
            updates.incrementAndGet();
            ownUpdates.incrementAndGet();
        }
    }
}
