package io.raftlock.cli.run;

import io.raftlock.thread.Daemons;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Prints the few lines of a run on a thread of its own, so that a full pipe can neither keep the
 * lock held nor make the process ignore signals. Thread-safe.
 */
public final class ReportWriter implements AutoCloseable {
    private static final long WRITE_TIMEOUT_MILLIS = 250;

    /** How long blocked output may keep the caller from learning that the lock was lost. */
    private static final Duration LOSS_TIMEOUT = Duration.ofSeconds(5);

    private final PrintWriter out;
    private final ThreadPoolExecutor writer =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Daemons.factory("report"));
    private volatile boolean isLockLost;

    public ReportWriter(PrintWriter out) {
        this.out = out;
        // The job may later use up the limit on threads.
        writer.prestartCoreThread();
    }

    /** Queues a line, and waits briefly for it so that it stays in order with the job's output. */
    public void println(String line) {
        CountDownLatch written = new CountDownLatch(1);
        writer.execute(
                () -> {
                    out.println(line);
                    written.countDown();
                });
        try {
            boolean _ = written.await(WRITE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Notes that the lock was lost, which limits the wait in {@link #drain}. */
    public void markLockLost() {
        isLockLost = true;
    }

    /**
     * Waits until all lines are written, a fatal signal arrives, or the launcher is gone. After a
     * request to stop, it waits only briefly, and after a loss for {@link #LOSS_TIMEOUT}.
     */
    public void drain(JobControl control) throws InterruptedException {
        writer.shutdown();
        long startNanos = System.nanoTime();
        while (!writer.awaitTermination(WRITE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
            if (control.wasAskedToStop()
                    || (isLockLost && System.nanoTime() - startNanos >= LOSS_TIMEOUT.toNanos())
                    || control.state() == JobControl.State.GONE
                    || control.awaitSignal(Supervisor.POLL_INTERVAL)
                            .filter(received -> received.signal().isFatal())
                            .isPresent()) {
                return;
            }
        }
    }

    @Override
    public void close() {
        writer.shutdown();
    }
}
