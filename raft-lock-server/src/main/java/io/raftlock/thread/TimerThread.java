package io.raftlock.thread;

import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * A scheduled executor with one thread, which starts with the first task, or {@linkplain
 * ThreadStarts as soon as it can}.
 */
public final class TimerThread extends ScheduledThreadPoolExecutor {
    private final PoolThreads threads;

    public TimerThread(String name) {
        this(Daemons.factory(name));
    }

    TimerThread(ThreadFactory factory) {
        super(1);
        threads = new PoolThreads(this, factory, () -> getQueue().isEmpty() ? 0 : 1);
        setThreadFactory(threads);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return withThread(super.schedule(task, delay, unit));
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return withThread(super.schedule(task, delay, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(
            Runnable task, long initialDelay, long period, TimeUnit unit) {
        return withThread(super.scheduleAtFixedRate(task, initialDelay, period, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
            Runnable task, long initialDelay, long delay, TimeUnit unit) {
        return withThread(super.scheduleWithFixedDelay(task, initialDelay, delay, unit));
    }

    private <V> ScheduledFuture<V> withThread(ScheduledFuture<V> queued) {
        threads.supply();
        return queued;
    }
}
