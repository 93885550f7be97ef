package io.raftlock.server.session;

import io.raftlock.thread.Daemons;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/**
 * The tick thread: runs posted tasks in order, and timed work between them. One run of the timed
 * work is called a <i>turn</i>.
 */
public final class TickLoop implements Executor, AutoCloseable {
    private static final int MAX_PENDING_TASKS = 1_000_000;
    private static final int MAX_TASKS_PER_TURN = 256;
    private static final long STOP_TIMEOUT_MILLIS = 2_000;

    private final BlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>(MAX_PENDING_TASKS);
    private final Consumer<Throwable> fatalHandler;
    private volatile @Nullable Thread thread;
    private volatile boolean isStopped;

    /**
     * Creates a loop that is not yet started.
     *
     * @param fatalHandler receives any exception from a task or turn, which ends the loop
     */
    public TickLoop(Consumer<Throwable> fatalHandler) {
        this.fatalHandler = fatalHandler;
    }

    /**
     * Starts the thread. Tasks that are already posted run first.
     *
     * @param turn takes the monotonic time, runs the work that is due, and returns the delay until
     *     its next call in nanoseconds; called sooner if tasks are posted
     */
    public void start(LongUnaryOperator turn) {
        Thread newThread = Daemons.newThread("tick", () -> run(turn));
        thread = newThread;
        newThread.start();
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
            while (!isStopped) {
                Runnable task = inbox.poll(waitNanos, TimeUnit.NANOSECONDS);
                // Tasks that arrive together share a turn, but do not delay it for long.
                for (int remainingTasks = MAX_TASKS_PER_TURN; task != null; remainingTasks--) {
                    task.run();
                    task = remainingTasks > 1 ? inbox.poll() : null;
                }
                waitNanos = turn.applyAsLong(System.nanoTime());
            }
        } catch (InterruptedException stop) {
            // Only close() interrupts this thread.
            Thread.currentThread().interrupt();
        } catch (Throwable failure) {
            fatalHandler.accept(failure);
        }
    }

    /** Stops the loop and discards pending tasks. */
    @Override
    public void close() {
        isStopped = true;
        Thread tickThread = thread;
        if (tickThread == null) {
            return;
        }
        tickThread.interrupt();
        try {
            tickThread.join(STOP_TIMEOUT_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
