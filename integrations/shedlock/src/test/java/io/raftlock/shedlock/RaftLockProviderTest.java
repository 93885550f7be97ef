package io.raftlock.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.LockInfo;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.test.TestCluster;

import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** What ShedLock promises of its locks, between two programs that use one cluster. */
class RaftLockProviderTest {
    private static final Duration BOUND = Duration.ofSeconds(30);
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofSeconds(1);

    private static TestCluster cluster;
    private static RaftLockClient here;
    private static RaftLockClient there;

    private final LockProvider provider = new RaftLockProvider(here);
    private final LockProvider elsewhere = new RaftLockProvider(there);
    private String name;

    @BeforeAll
    static void startCluster() {
        cluster = new TestCluster();
        here = cluster.newClient();
        there = cluster.newClient();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @BeforeEach
    void nameTheLockAfterTheTest(TestInfo test) {
        name = test.getDisplayName();
    }

    @Test
    void aLockIsTakenUntilItIsUnlocked() {
        SimpleLock lock = provider.lock(atMost(LONG)).orElseThrow();
        assertThat(provider.lock(atMost(LONG))).isEmpty();
        assertThat(elsewhere.lock(atMost(LONG))).isEmpty();
        lock.unlock();
        elsewhere.lock(atMost(LONG)).orElseThrow().unlock();
        provider.lock(atMost(LONG)).orElseThrow().unlock();
    }

    @Test
    void locksOfDifferentNamesAreIndependent() {
        SimpleLock lock = provider.lock(atMost(LONG)).orElseThrow();
        name += "/2";
        provider.lock(atMost(LONG)).orElseThrow().unlock();
        lock.unlock();
    }

    @Test
    void providersWithOtherPrefixesHaveOtherLocks() {
        SimpleLock lock = new RaftLockProvider(here, "a/").lock(atMost(LONG)).orElseThrow();
        new RaftLockProvider(there, "b/").lock(atMost(LONG)).orElseThrow().unlock();
        assertThat(there.lock("a/" + name).tryLock()).isFalse();
        lock.unlock();
    }

    @Test
    void aLockEndsAfterLockAtMostForAndItsLateUnlockFailsAndHarmsNobody() {
        SimpleLock late = provider.lock(atMost(SHORT)).orElseThrow();
        SimpleLock next = awaitLock(elsewhere);
        assertThatThrownBy(late::unlock)
                .isInstanceOf(LockException.class)
                .hasMessageContaining("set a longer lockAtMostFor than PT1S");
        assertThat(provider.lock(atMost(LONG))).isEmpty();
        next.unlock();
    }

    @Test
    void aLockStaysTakenForLockAtLeastForThoughItWasUnlocked() {
        long start = System.nanoTime();
        provider.lock(config(LONG, SHORT)).orElseThrow().unlock();
        awaitLock(elsewhere).unlock();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(SHORT, LONG);
    }

    @Test
    void aLockStaysTakenForLockAtMostForThoughItsProgramHasEnded() {
        long start = System.nanoTime();
        try (RaftLockClient ending = cluster.newClient()) {
            assertThat(new RaftLockProvider(ending).lock(atMost(SHORT))).isPresent();
        }
        awaitLock(elsewhere).unlock();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(SHORT, LONG);
    }

    @Test
    void anExtendedLockHasNewTimes() {
        long start = System.nanoTime();
        SimpleLock lock = provider.lock(atMost(LONG)).orElseThrow();
        SimpleLock extended = lock.extend(LONG, SHORT).orElseThrow();
        assertThat(elsewhere.lock(atMost(LONG))).isEmpty();
        extended.unlock();
        awaitLock(elsewhere).unlock();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(SHORT, LONG);
    }

    @Test
    void aLockThatHasEndedCannotBeExtended() {
        SimpleLock late = provider.lock(atMost(SHORT)).orElseThrow();
        awaitLock(elsewhere).unlock();
        assertThat(late.extend(LONG, Duration.ZERO)).isEmpty();
        provider.lock(atMost(LONG)).orElseThrow().unlock();
    }

    @Test
    void aLockCanBeUnlockedOrExtendedOnlyOnce() {
        SimpleLock lock = provider.lock(atMost(LONG)).orElseThrow();
        SimpleLock extended = lock.extend(LONG, Duration.ZERO).orElseThrow();
        assertThatIllegalStateException().isThrownBy(lock::unlock);
        extended.unlock();
        assertThatIllegalStateException().isThrownBy(extended::unlock);
        assertThatIllegalStateException().isThrownBy(() -> extended.extend(LONG, Duration.ZERO));
    }

    @Test
    void threadsOfSeveralProgramsExcludeEachOther() throws Exception {
        int[] unguarded = {0};
        ExecutorService threads = Executors.newFixedThreadPool(8);
        try {
            List<Future<?>> done = new ArrayList<>();
            for (int thread = 0; thread < 8; thread++) {
                LockProvider mine = thread % 2 == 0 ? provider : elsewhere;
                done.add(
                        threads.submit(
                                () -> {
                                    for (int i = 0; i < 10; i++) {
                                        SimpleLock lock = awaitLock(mine);
                                        unguarded[0]++;
                                        lock.unlock();
                                    }
                                }));
            }
            for (Future<?> each : done) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(unguarded[0]).isEqualTo(80);
    }

    @Test
    void theHolderCanBeAskedFor() {
        SimpleLock lock = provider.lock(atMost(LONG)).orElseThrow();
        assertThat(there.describe(name).map(LockInfo::metadata))
                .hasValueSatisfying(text -> assertThat(text).startsWith("locked by "));
        lock.unlock();
    }

    @Test
    void aLockWithoutTimeIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> provider.lock(atMost(Duration.ZERO)))
                .withMessage("lockAtMostFor of the lock \"%s\" must be positive", name);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> provider.lock(atMost(Duration.ofDays(10_000))));
        provider.lock(atMost(LONG)).orElseThrow().unlock();
    }

    @Test
    void anOutageIsNotTakenForALockThatIsTaken() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RaftLockClient cutOff =
                        RaftLockClient.builder()
                                .endpoints("127.0.0.1:" + silent.getLocalPort())
                                .requestTimeout(Duration.ofMillis(100))
                                .build()) {
            LockProvider unreachable = new RaftLockProvider(cutOff);
            assertThatThrownBy(() -> unreachable.lock(atMost(LONG)))
                    .isInstanceOf(ClusterUnavailableException.class);
        }
    }

    @Test
    void anUnlockThatStaysUnconfirmedDoesNotFailTheJob() {
        try (TestCluster failing = new TestCluster();
                RaftLockClient client =
                        RaftLockClient.builder()
                                .endpoints(failing.endpoints())
                                .requestTimeout(SHORT)
                                .build()) {
            client.lock("connected").acquire().release();
            SimpleLock lock = new RaftLockProvider(client).lock(atMost(LONG)).orElseThrow();
            failing.stop();
            assertThatNoException().isThrownBy(lock::unlock);
        }
    }

    private SimpleLock awaitLock(LockProvider from) {
        return Await.value("the lock is free", BOUND, () -> from.lock(atMost(LONG)));
    }

    private LockConfiguration atMost(Duration time) {
        return config(time, Duration.ZERO);
    }

    private LockConfiguration config(Duration atMost, Duration atLeast) {
        return new LockConfiguration(ClockProvider.now(), name, atMost, atLeast);
    }
}
