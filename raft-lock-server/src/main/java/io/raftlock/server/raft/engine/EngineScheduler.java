package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.core.Scheduler;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Schedules the engine's heartbeats, and its retries for followers that did not answer.
 *
 * <p>One thread waits until tasks are due, and hands them to other threads. Each task takes the
 * lock of a follower's replicator, which may be held during slow disk I/O. If the tasks ran on the
 * timer thread, the heartbeats to all other followers would wait too, and the leader would consider
 * those followers dead.
 *
 * @param executor runs the tasks that are due. It must reject none, because each heartbeat
 *     schedules the next
 */
record EngineScheduler(ScheduledExecutorService timer, Executor executor) implements Scheduler {
    /**
     * The longest delay that the engine needs; a longer one is replaced with the heartbeat
     * interval. The engine computes delays from the wall clock: without this limit, it would send
     * no heartbeat for an hour if that clock were set back by an hour.
     */
    static final long MAX_DELAY_MILLIS = 1_000;

    @Override
    public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
        long millis = unit.toMillis(delay);
        return timer.schedule(
                () -> executor.execute(command),
                millis > MAX_DELAY_MILLIS ? EngineOptions.MAX_HEARTBEAT_MILLIS : millis,
                TimeUnit.MILLISECONDS);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(
            Runnable command, long initialDelay, long period, TimeUnit unit) {
        return timer.scheduleAtFixedRate(command, initialDelay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
            Runnable command, long initialDelay, long delay, TimeUnit unit) {
        return timer.scheduleWithFixedDelay(command, initialDelay, delay, unit);
    }

    @Override
    public void shutdown() {
        timer.shutdownNow();
    }
}
