package io.raftlock.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

class GrowingPoolTest {
    private static final int MAX_THREADS = 8;

    private final Semaphore finished = new Semaphore(0);

    @AutoClose("shutdownNow")
    private final GrowingPool pool =
            new GrowingPool(MAX_THREADS, new LinkedBlockingQueue<>(1), Thread::new) {
                @Override
                protected void afterExecute(Runnable task, Throwable failure) {
                    super.afterExecute(task, failure);
                    finished.release();
                }
            };

    @Test
    void consecutiveTasksShareOneThread() throws Exception {
        for (int i = 0; i < 100; i++) {
            pool.execute(() -> {});
            assertThat(finished.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        }

        assertThat(pool.getLargestPoolSize()).isOne();
    }

    @Test
    void tasksWaitForBlockedOnesOnlyAtTheLimit() throws Exception {
        Semaphore started = new Semaphore(0);
        CountDownLatch never = new CountDownLatch(1);
        for (int i = 0; i < MAX_THREADS; i++) {
            pool.submit(
                    () -> {
                        started.release();
                        return never.await(1, TimeUnit.HOURS);
                    });
            assertThat(started.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        }
        pool.execute(() -> {});

        assertThat(pool.getQueue()).hasSize(1);
        assertThatThrownBy(() -> pool.execute(() -> {}))
                .isInstanceOf(RejectedExecutionException.class);
    }
}
