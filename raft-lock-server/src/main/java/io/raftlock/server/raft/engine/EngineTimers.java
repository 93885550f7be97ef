package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;

import io.raftlock.thread.TimerThread;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * The timers of the engine, which finds this class by its name in {@code META-INF/services}.
 * JRaft's own timers wake up a thousand times a second even if nothing is due; these sleep until a
 * timeout is due. See {@link RestingTimer}. Nodes share none of them.
 */
@SPI(priority = 1)
public final class EngineTimers extends DefaultRaftTimerFactory {
    @Override
    public Timer createTimer(String name) {
        return new RestingTimer(name);
    }

    @Override
    public Timer getElectionTimer(boolean shared, String name) {
        return new PreVoteRetryTimer(new SingleTimeout(createTimer(name)));
    }

    @Override
    public Timer getVoteTimer(boolean shared, String name) {
        return new SingleTimeout(createTimer(name));
    }

    @Override
    public Timer getStepDownTimer(boolean shared, String name) {
        return new QuorumCheckTimer(new SingleTimeout(createTimer(name)), System::nanoTime);
    }

    @Override
    public Timer getSnapshotTimer(boolean shared, String name) {
        return new SingleTimeout(createTimer(name));
    }

    @Override
    public Scheduler getRaftScheduler(boolean shared, int workers, String name) {
        return new EngineScheduler(new TimerThread(name), EngineThreads.SENDERS);
    }

    /**
     * A timer with one pending timeout at most, for a task that the engine repeats. The engine asks
     * for the next timeout whenever the task has run. If the engine restarts a running task, it
     * asks twice, and without this class both timeouts would repeat forever.
     */
    static final class SingleTimeout implements Timer {
        private final Timer timer;
        private final AtomicReference<@Nullable Timeout> latestTimeout = new AtomicReference<>();

        SingleTimeout(Timer timer) {
            this.timer = timer;
        }

        @Override
        public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
            Timeout next = timer.newTimeout(task, delay, unit);
            Timeout previous = latestTimeout.getAndSet(next);
            if (previous != null) {
                previous.cancel();
            }
            return next;
        }

        @Override
        public Set<Timeout> stop() {
            return timer.stop();
        }
    }

    /**
     * Makes a follower without a leader retry its pre-vote up to three times per election timeout,
     * instead of once.
     */
    record PreVoteRetryTimer(Timer timer) implements Timer {
        static final int MAX_CHECKS_PER_TIMEOUT = 3;

        /**
         * The minimum time between pre-votes. With less, a node that cannot win would retry before
         * another node had time to win.
         */
        private static final long MIN_INTERVAL_MILLIS = 250;

        @Override
        public Timeout newTimeout(TimerTask check, long delay, TimeUnit unit) {
            long millis = unit.toMillis(delay);
            long checks = Math.clamp(millis / MIN_INTERVAL_MILLIS, 1, MAX_CHECKS_PER_TIMEOUT);
            return timer.newTimeout(check, millis / checks, TimeUnit.MILLISECONDS);
        }

        @Override
        public Set<Timeout> stop() {
            return timer.stop();
        }
    }

    /**
     * Makes a leader skip a quorum check whose timer fires late. In a quorum check, the leader
     * steps down if no majority has responded recently. But if the check comes late, this process
     * was paused, and the responses may still be unread, so the decision is left to the next check.
     */
    record QuorumCheckTimer(Timer timer, LongSupplier nanoTime) implements Timer {
        static final Duration MAX_LATENESS = Duration.ofMillis(100);

        @Override
        public Timeout newTimeout(TimerTask check, long delay, TimeUnit unit) {
            long dueNanos = nanoTime.getAsLong() + unit.toNanos(delay);
            return timer.newTimeout(
                    timeout -> {
                        if (nanoTime.getAsLong() - dueNanos < MAX_LATENESS.toNanos()) {
                            check.run(timeout);
                        } else {
                            timer.newTimeout(check, delay, unit);
                        }
                    },
                    delay,
                    unit);
        }

        @Override
        public Set<Timeout> stop() {
            return timer.stop();
        }
    }
}
