package io.raftlock.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.Patience;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import javax.management.JMException;
import javax.management.ObjectName;

/** The pools, when the operating system really refuses their threads. */
class RefusedThreadsTest {
    /** No machine has the address space for it. */
    private static final long IMPOSSIBLE_STACK_BYTES = 1L << 60;

    private volatile boolean isRefusing = true;

    @AutoClose("shutdownNow")
    private final GrowingPool pool = new GrowingPool(2, new LinkedBlockingQueue<>(), this::thread);

    @AutoClose("shutdownNow")
    private final TimerThread timer = new TimerThread(this::thread);

    /** The JVM reports each refusal on standard output, which belongs to the test runner. */
    @BeforeAll
    static void silenceTheJvm() throws JMException {
        ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "vmLog",
                        new Object[] {new String[] {"what=os+thread=off"}},
                        new String[] {String[].class.getName()});
    }

    private Thread thread(Runnable task) {
        return new Thread(null, task, "test", isRefusing ? IMPOSSIBLE_STACK_BYTES : 0);
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.get(Patience.SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void aPoolStartsAllTheThreadsThatItLacksWithoutAnotherTask() throws Exception {
        CountDownLatch second = new CountDownLatch(1);
        Future<Boolean> first = pool.submit(() -> second.await(1, TimeUnit.HOURS));
        pool.execute(second::countDown);
        assertThat(pool.getPoolSize()).isZero();

        isRefusing = false;

        assertThat(await(first)).isTrue();
    }

    @Test
    void aPoolThatCannotGrowUsesTheThreadThatItHas() throws Exception {
        isRefusing = false;
        CountDownLatch queued = new CountDownLatch(1);
        Future<?> _ = pool.submit(() -> queued.await(1, TimeUnit.HOURS));
        isRefusing = true;

        Future<String> second = pool.submit(() -> "done");
        queued.countDown();

        assertThat(await(second)).isEqualTo("done");
        assertThat(pool.getPoolSize()).isOne();
    }

    @Test
    void aPoolThatIsShutDownStillRunsWhatWaits() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        pool.execute(runs::incrementAndGet);
        pool.shutdown();

        isRefusing = false;

        assertThat(pool.awaitTermination(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(runs).hasValue(1);
    }

    @Test
    void aTimerRunsItsTaskOnceItHasAThread() throws Exception {
        Future<String> task = timer.schedule(() -> "done", 0, TimeUnit.SECONDS);
        assertThat(timer.getPoolSize()).isZero();

        isRefusing = false;

        assertThat(await(task)).isEqualTo("done");
    }
}
