package io.raftlock.bench.age;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.harness.host.Daemons;

import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Repeats tasks at a steady pace, each on its own thread, and keeps the first failure. Thread-safe.
 */
final class Routines implements AutoCloseable {
    /** One turn of a task. Turns count from 1. */
    interface Task {
        void run(long turn) throws IOException, InterruptedException;
    }

    private final AtomicReference<@Nullable LoadFailure> failure = new AtomicReference<>();
    private volatile boolean isClosed;

    void every(long periodMillis, String name, Task task) {
        Daemons.start(
                name,
                () -> {
                    try {
                        for (long turn = 1; !isClosed; turn++) {
                            long dueNanos =
                                    System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(periodMillis);
                            task.run(turn);
                            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
                        }
                    } catch (IOException | InterruptedException | RuntimeException e) {
                        failure.compareAndSet(null, new LoadFailure(name + " failed", e));
                    }
                });
    }

    /** Like {@link #every}, and records how many nanoseconds each turn takes. */
    Recorder timed(long periodMillis, String name, Task task) {
        Recorder recorder = new Recorder(2);
        every(
                periodMillis,
                name,
                turn -> {
                    long startNanos = System.nanoTime();
                    task.run(turn);
                    recorder.recordValue(System.nanoTime() - startNanos);
                });
        return recorder;
    }

    /** Returns the median of the turns since the last call, of which there must be one. */
    static double medianMillis(String name, Recorder recorder) {
        var turns = recorder.getIntervalHistogram();
        if (turns.getTotalCount() == 0) {
            throw new LoadFailure("the " + name + " client has stopped making progress");
        }
        return turns.getValueAtPercentile(50) / 1e6;
    }

    /** Throws the first failure of any task. */
    void check() {
        LoadFailure first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
