package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A timer whose thread exits when idle. The engine never stops its JVM-wide timer, so the thread
 * would otherwise outlive an application's nodes.
 */
final class RestingTimer implements Timer {
    private static final Logger LOG = LoggerFactory.getLogger(RestingTimer.class);

    private static final int IDLE_SECONDS = 10;

    private final ScheduledThreadPoolExecutor thread;

    RestingTimer(String name) {
        thread =
                new ScheduledThreadPoolExecutor(
                        1,
                        task -> {
                            Thread daemon = new Thread(task, name);
                            daemon.setDaemon(true);
                            return daemon;
                        });
        thread.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
        thread.setRemoveOnCancelPolicy(true);
    }

    @Override
    public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
        Pending pending = new Pending(task);
        pending.future = thread.schedule(pending, delay, unit);
        return pending;
    }

    @Override
    public Set<Timeout> stop() {
        thread.shutdownNow();
        return Set.of();
    }

    private final class Pending implements Timeout, Runnable {
        private final TimerTask task;
        private volatile @Nullable Future<?> future;

        Pending(TimerTask task) {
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
            Future<?> scheduled = future;
            return scheduled != null && scheduled.isDone() && !scheduled.isCancelled();
        }

        @Override
        public boolean isCancelled() {
            Future<?> scheduled = future;
            return scheduled != null && scheduled.isCancelled();
        }

        @Override
        public boolean cancel() {
            Future<?> scheduled = future;
            return scheduled != null && scheduled.cancel(false);
        }
    }
}
