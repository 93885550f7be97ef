package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

import java.util.Locale;
import java.util.stream.IntStream;

/** Deadlocks are found beside any number of waiters and holders, whatever closes them. */
class DeadlockInCrowdTest {
    private static final int CROWD = 400;

    /** Searches have far fewer steps than the crowd has members. */
    private final TestLog log =
            TestLog.inFormat(Snapshot.LIFETIMES_FORMAT, new Capacity(9, 9, 4_096, 200, 200));

    private final TestSession threads = log.open();
    private final TestSession crowd = log.open();

    private Outcome lock(long owner, LockMode mode, String... names) {
        return log.apply(threads.acquireUntimed(owner, mode, names));
    }

    private void gather(LockMode mode, String... names) {
        log.applyEntry(
                IntStream.range(0, CROWD)
                        .mapToObj(owner -> crowd.acquireUntimed(owner, mode, names))
                        .map(Command::of)
                        .toArray(Command[]::new));
    }

    private static void assertDeadlock(Outcome outcome) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Outcome.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.DEADLOCK));
    }

    @Test
    void besideWaitingReaders() {
        lock(1, LockMode.WRITE, "rw");
        lock(2, LockMode.MUTEX, "m");
        gather(LockMode.READ, "rw");
        lock(1, LockMode.MUTEX, "m");
        assertDeadlock(lock(2, LockMode.READ, "rw"));
    }

    @Test
    void besideWaitingSets() {
        lock(1, LockMode.MUTEX, "a");
        lock(2, LockMode.MUTEX, "m");
        gather(LockMode.MUTEX, "a", "b", "c");
        lock(1, LockMode.MUTEX, "m");
        assertDeadlock(lock(2, LockMode.MUTEX, "a"));
    }

    @Test
    void throughOneOfManyReadersWhileManyOthersAreBlocked() {
        gather(LockMode.READ, "rw");
        lock(3, LockMode.MUTEX, "hot");
        TestSession others = log.open();
        log.applyEntry(
                IntStream.range(0, CROWD)
                        .mapToObj(owner -> others.acquireUntimed(owner, LockMode.MUTEX, "hot"))
                        .map(Command::of)
                        .toArray(Command[]::new));
        lock(1, LockMode.READ, "rw");
        lock(2, LockMode.MUTEX, "m");
        lock(1, LockMode.MUTEX, "m");
        assertDeadlock(lock(2, LockMode.WRITE, "rw"));
    }

    @Test
    void whenAnUpgradeGoesAheadOfAReader() {
        lock(1, LockMode.READ, "rw");
        lock(2, LockMode.READ, "rw");
        lock(3, LockMode.MUTEX, "m");
        log.apply(crowd.acquire("rw", 1, LockMode.WRITE));
        lock(3, LockMode.READ, "rw");
        assertThat(lock(2, LockMode.MUTEX, "m")).isInstanceOf(Outcome.Queued.class);
        assertDeadlock(lock(1, LockMode.WRITE, "rw"));
    }

    @Test
    void whenASemaphoreShrinks() {
        LockMode permit = LockMode.semaphore(1, 2);
        lock(1, permit, "s");
        lock(2, permit, "s");
        lock(3, LockMode.MUTEX, "m");
        Request.Acquire wait = threads.acquireUntimed(1, LockMode.MUTEX, "m");
        log.apply(wait);
        assertThat(lock(3, permit, "s")).isInstanceOf(Outcome.Queued.class);
        log.apply(crowd.resize("s", 1));
        assertThat(log.refusalOfWaiter(wait)).isEqualTo(ErrorCode.DEADLOCK);
    }

    @Test
    void theTextDoesNotDependOnTheLocale() {
        for (int owner = 0; owner < 9; owner++) {
            lock(owner, LockMode.MUTEX, "m" + owner);
        }
        for (int owner = 0; owner < 8; owner++) {
            lock(owner, LockMode.MUTEX, "m" + (owner + 1));
        }
        Outcome usual = lock(8, LockMode.MUTEX, "m0");
        assertDeadlock(usual);
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG-u-nu-arab"));
        try {
            assertThat(lock(8, LockMode.MUTEX, "m0")).isEqualTo(usual);
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
    }
}
