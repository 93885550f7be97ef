package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;

import io.raftlock.thread.TimerThread;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A timer that rests when idle: its thread sleeps until a timeout is due, and exits if none is
 * pending. The engine never stops its JVM-wide timer, so the thread would otherwise outlive the
 * nodes embedded in an application.
 */
final class RestingTimer implements Timer {
    private static final Logger LOG = LoggerFactory.getLogger(RestingTimer.class);

    private static final int IDLE_SECONDS = 10;

    private final ScheduledThreadPoolExecutor executor;

    RestingTimer(String name) {
        executor = new TimerThread(name);
        executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
        ScheduledTimeout timeout = new ScheduledTimeout(task);
        timeout.future = executor.schedule(timeout, delay, unit);
        return timeout;
    }

    @Override
    public Set<Timeout> stop() {
        executor.shutdown();
        return Set.of();
    }

    private final class ScheduledTimeout implements Timeout, Runnable {
        private final TimerTask task;
        private volatile @Nullable Future<?> future;

        ScheduledTimeout(TimerTask task) {
            this.task = task;
        }

        @Override
        public void run() {
            try {
                task.run(this);
            } catch (Exception failure) {
                LOG.warn("An engine timer task failed", failure);
            }
        }

        @Override
        public Timer timer() {
            return RestingTimer.this;
        }

        @Override
        public TimerTask task() {
            return task;
        }

        @Override
        public boolean isExpired() {
            return future != null && future.isDone() && !future.isCancelled();
        }

        @Override
        public boolean isCancelled() {
            return future != null && future.isCancelled();
        }

        @Override
        public boolean cancel() {
            return future != null && future.cancel(false);
        }
    }
}
