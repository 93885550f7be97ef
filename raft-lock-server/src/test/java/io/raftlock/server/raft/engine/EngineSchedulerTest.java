package io.raftlock.server.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.core.Scheduler;

import io.raftlock.server.Patience;
import io.raftlock.thread.TimerThread;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

class EngineSchedulerTest {
    private final TimerThread timer = new TimerThread("test");

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void aHeartbeatThatWaitsForAReplicatorsLockDoesNotDelayTheOthers() throws Exception {
        Scheduler engines = JRaftUtils.raftTimerFactory().getRaftScheduler(true, 1, "test");
        CountDownLatch lock = new CountDownLatch(1);
        CountDownLatch sent = new CountDownLatch(1);
        engines.schedule(() -> awaitQuietly(lock), 0, TimeUnit.MILLISECONDS);
        engines.schedule(sent::countDown, 10, TimeUnit.MILLISECONDS);
        assertThat(sent.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        lock.countDown();
        engines.shutdown();
    }

    /** The engine computes delays from the wall clock. */
    @Test
    void aClockThatIsChangedDelaysNoHeartbeat() {
        Scheduler scheduler = new EngineScheduler(timer, Runnable::run);
        long hour = TimeUnit.HOURS.toMillis(1);
        assertThat(delayOf(scheduler.schedule(() -> {}, hour + 160, TimeUnit.MILLISECONDS)))
                .isLessThanOrEqualTo(160);
        assertThat(delayOf(scheduler.schedule(() -> {}, 160 - hour, TimeUnit.MILLISECONDS)))
                .isLessThanOrEqualTo(0);
        assertThat(delayOf(scheduler.schedule(() -> {}, 1_000, TimeUnit.MILLISECONDS)))
                .as("a delay within the limit")
                .isGreaterThan(160);
    }

    private static long delayOf(ScheduledFuture<?> future) {
        return future.getDelay(TimeUnit.MILLISECONDS);
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }
}
