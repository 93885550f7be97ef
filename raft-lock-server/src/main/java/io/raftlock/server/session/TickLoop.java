package io.raftlock.server.session;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/** The tick thread: runs posted tasks in order, and the ticker's turns in between. */
public final class TickLoop implements Executor, AutoCloseable {
    private static final int MAX_POSTED = 1_000_000;
    private static final int MAX_TASKS_PER_TURN = 256;
    private static final long STOP_MILLIS = 2_000;

    private final BlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>(MAX_POSTED);
    private final Consumer<Throwable> fatal;
    private volatile @Nullable Thread thread;
    private volatile boolean stopped;

    /**
     * Creates a loop that is not yet started.
     *
     * @param fatal receives any exception from a task or turn, which ends the loop
     */
    public TickLoop(Consumer<Throwable> fatal) {
        this.fatal = fatal;
    }

    /**
     * Starts the thread. Tasks that are already posted run first.
     *
     * @param turn takes the monotonic time, runs the work that is due, and returns the delay until
     *     its next call in nanoseconds; called sooner if tasks are posted
     */
    public void start(LongUnaryOperator turn) {
        Thread started = new Thread(() -> run(turn), "tick");
        started.setDaemon(true);
        thread = started;
        started.start();
    }

    /**
     * Posts a task. Never blocks.
     *
     * @throws IllegalStateException if a million tasks are pending
     */
    @Override
    public void execute(Runnable task) {
        inbox.add(task);
    }

    private void run(LongUnaryOperator turn) {
        try {
            long waitNanos = 0;
            while (!stopped) {
                Runnable task = inbox.poll(waitNanos, TimeUnit.NANOSECONDS);
                // Tasks that arrive together share a turn, but do not delay it for long.
                for (int left = MAX_TASKS_PER_TURN; task != null; left--) {
                    task.run();
                    task = left > 1 ? inbox.poll() : null;
                }
                waitNanos = turn.applyAsLong(System.nanoTime());
            }
        } catch (InterruptedException stop) {
            // Only close() interrupts this thread.
            Thread.currentThread().interrupt();
        } catch (Throwable failure) {
            fatal.accept(failure);
        }
    }

    /** Stops the loop and discards pending tasks. */
    @Override
    public void close() {
        stopped = true;
        Thread running = thread;
        if (running == null) {
            return;
        }
        running.interrupt();
        try {
            running.join(STOP_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
