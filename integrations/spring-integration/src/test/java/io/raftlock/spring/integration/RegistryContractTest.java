package io.raftlock.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockLostException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.guard.HighWaterMarks;
import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.harness.host.Await;
import io.raftlock.test.TestCluster;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/** What callers of Spring's own registries rely on. */
class RegistryContractTest {
    private final TestCluster cluster = new TestCluster();
    private final RaftLockClient client = cluster.newClient();
    private final RaftLockRegistry registry = new RaftLockRegistry(client);

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void aLockIsOneInstanceWhileItIsInUseAndNoLonger() {
        Lock used = registry.obtain("used");
        WeakReference<Lock> dropped = new WeakReference<>(registry.obtain("dropped"));
        Await.until(
                "the unused lock is collected",
                Duration.ofMinutes(2),
                () -> {
                    System.gc();
                    return dropped.refersTo(null);
                });
        assertThat(registry.obtain("used"))
                .isSameAs(used)
                .isEqualTo(new RaftLockRegistry(client).obtain("used"))
                .isNotEqualTo(registry.obtain("dropped"));
    }

    @Test
    void aLossCanBeReportedAsSpringDoes() {
        registry.setTranslateExceptions(true);
        Lock lock = registry.obtain("k");
        assertThat(registry.obtain("k")).isSameAs(lock);
        lock.lock();
        client.close();
        assertThatThrownBy(() -> registry.renewLock("k"))
                .isInstanceOf(IllegalStateException.class)
                .hasCauseInstanceOf(LockLostException.class);
        assertThatThrownBy(lock::unlock)
                .isInstanceOf(ConcurrentModificationException.class)
                .hasCauseInstanceOf(LockLostException.class);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "2, false", "3, false", "0, true"})
    void aFailedUnlockKeepsTheExceptionOfTheTask(int overload, boolean translates) {
        registry.setTranslateExceptions(translates);
        HighWaterMarks guard = new HighWaterMarks(client);
        DistributedLock marked = client.lock("k");
        marked.run(() -> guard.check("k", marked.fencingToken()));
        CheckedRunnable<Exception> runnable =
                () -> {
                    client.close();
                    guard.check("k", new FencingToken(1));
                };
        CheckedCallable<String, Exception> callable =
                () -> {
                    runnable.run();
                    return "never";
                };
        Duration wait = Duration.ofMinutes(2);
        List<ThrowingCallable> overloads =
                List.of(
                        () -> registry.executeLocked("k", runnable),
                        () -> registry.executeLocked("k", callable),
                        () -> registry.executeLocked("k", wait, runnable),
                        () -> registry.executeLocked("k", wait, callable));

        assertThatThrownBy(overloads.get(overload))
                .isInstanceOf(
                        translates
                                ? ConcurrentModificationException.class
                                : LockLostException.class)
                .satisfies(
                        thrown ->
                                assertThat(thrown.getSuppressed())
                                        .singleElement()
                                        .isInstanceOf(StaleTokenException.class));
    }

    @Test
    void theExceptionOfATaskThatKeptItsLockIsUnchanged() {
        IllegalStateException failure = new IllegalStateException("overdrawn");
        CheckedRunnable<Exception> task =
                () -> {
                    throw failure;
                };
        assertThatThrownBy(() -> registry.executeLocked("k", task))
                .isSameAs(failure)
                .hasNoSuppressedExceptions();
        assertThat(client.describe("k")).isEmpty();
    }

    @Test
    void anOutageIsReportedAsSpringDoes() {
        cluster.stop();
        Lock lock = registry.obtain("k");
        List<ThrowingCallable> attempts =
                List.of(
                        lock::tryLock,
                        () -> lock.tryLock(50, TimeUnit.MILLISECONDS),
                        () -> registry.executeLocked("k", Duration.ofMillis(50), () -> {}));
        for (ThrowingCallable attempt : attempts) {
            assertThatThrownBy(attempt)
                    .isInstanceOf(CannotAcquireLockException.class)
                    .hasCauseInstanceOf(ClusterUnavailableException.class);
        }
    }
}
