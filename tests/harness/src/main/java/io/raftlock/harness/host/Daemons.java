package io.raftlock.harness.host;

import java.time.Duration;
import java.util.List;

/** Makes threads that do not keep their process alive. */
public final class Daemons {
    private Daemons() {}

    /** Returns a daemon thread that is not started yet. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Starts a daemon thread and returns it. */
    public static Thread start(String name, Runnable task) {
        Thread thread = create(name, task);
        thread.start();
        return thread;
    }

    /** Waits for the threads to end, and returns whether all have within the bound. */
    public static boolean joinAll(List<Thread> threads, Duration bound)
            throws InterruptedException {
        long deadline = System.nanoTime() + bound.toNanos();
        for (Thread thread : threads) {
            thread.join(Math.max(1, (deadline - System.nanoTime()) / 1_000_000));
        }
        return threads.stream().noneMatch(Thread::isAlive);
    }
}
