package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.server.format.Formats;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Latches, resized semaphores and reservations have a client, a bound and an end. */
class StoredStateTest {
    private static final Capacity SMALL = new Capacity(20, 20, 4_096, 1_000, 10_000);

    private final TestLog log = TestLog.inFormat(Formats.NEWEST, SMALL);
    private final TestSession careless = log.open("careless");
    private final TestSession other = log.open("other");

    private Request.Acquire await(TestSession session, String name, int count) {
        return session.acquire(name, 1, LockMode.latch(count));
    }

    private List<StoredEntry> stored() {
        List<StoredEntry> all = new ArrayList<>();
        assertThat(log.machine().inventory().stored("", all::add)).isEmpty();
        return all;
    }

    private void setQuota(Quota.Scope scope, String name, Quota.Resource resource, int most) {
        assertThat(log.apply(new Command.SetQuota(new Quota(scope, name, resource, most))))
                .isEqualTo(new Outcome.Done());
    }

    @Test
    void readingOrAwaitingALatchLeavesNothingBehind() {
        assertThat(log.apply(careless.countDown("l", 3, 0))).isEqualTo(new Outcome.Counted(3));
        Request.Acquire wait = await(careless, "l", 3);
        log.apply(wait);
        assertThat(log.refusal(other.countDown("l", 2, 1))).isEqualTo(ErrorCode.WRONG_KIND);
        log.apply(careless.cancel(wait));
        assertThat(stored()).isEmpty();
        assertThat(log.apply(other.tryAcquire("l"))).isInstanceOf(Outcome.Granted.class);
    }

    @Test
    void aTableThatIsNearlyFullKeepsRoomForOthers() {
        for (int at = 0; at < 18; at++) {
            assertThat(log.apply(careless.countDown("l" + at, 2, 1)))
                    .isEqualTo(new Outcome.Counted(1));
            assertThat(log.apply(careless.resize("s" + at, 2))).isEqualTo(new Outcome.Done());
        }
        log.restart();
        assertThat(log.refusal(careless.countDown("more", 2, 1)))
                .isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(log.refusal(careless.resize("more", 2))).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(log.apply(other.countDown("latch", 2, 1))).isEqualTo(new Outcome.Counted(1));
        assertThat(log.apply(other.resize("semaphore", 2))).isEqualTo(new Outcome.Done());
        assertThat(log.apply(careless.countDown("l0", 2, 1))).isEqualTo(new Outcome.Counted(0));
    }

    @Test
    void evictionTakesUnusedOpenLatchesOfTheClientThatHasMost() {
        log.apply(other.countDown("other", 1, 1));
        log.apply(careless.countDown("closed", 2, 1));
        log.apply(careless.countDown("held", 1, 1));
        log.apply(await(careless, "held", 1));
        for (int at = 0; at < 100; at++) {
            assertThat(log.apply(careless.countDown("l" + at, 1, 1)))
                    .isEqualTo(new Outcome.Counted(0));
        }
        assertThat(stored())
                .hasSize(20)
                .extracting(entry -> entry.name().value())
                .contains("other", "closed", "held", "l99")
                .doesNotContain("l0");
    }

    @Test
    void aLatchEndsWithItsLifetimeAndItsWaitersAreRefused() {
        log.apply(careless.countDown("l", 3, 1, 1_000));
        Request.Acquire wait = await(other, "l", 3);
        log.apply(wait);
        log.advanceMillis(600);
        log.apply(careless.countDown("l", 3, 1));
        assertThat(log.machine().hasDeferredWork(999)).isFalse();
        assertThat(log.machine().hasDeferredWork(1_000)).isTrue();
        log.restart();
        log.advanceMillis(400);
        log.apply(new Command.Stamp());
        assertThat(log.refusalOfWaiter(wait)).isEqualTo(ErrorCode.CANCELLED);
        assertThat(stored()).isEmpty();
        assertThat(log.snapshot().locks()).isEmpty();
    }

    @Test
    void aRequestNeverMeetsAnEntryWhoseLifetimeIsOver() {
        log.apply(careless.countDown("l", 1, 1, 100));
        log.apply(careless.resize("s", 1, 100));
        log.advanceMillis(100);
        assertThat(log.apply(other.tryAcquire("l"))).isInstanceOf(Outcome.Granted.class);
        assertThat(log.apply(other.acquire("s", 1, LockMode.semaphore(3, 3))))
                .isInstanceOf(Outcome.Granted.class);
    }

    @Test
    void deletingAnOpenLatchLetsAllItsWaitersThrough() {
        TestLog slow = TestLog.inFormat(Formats.NEWEST, new Capacity(20, 20, 2, 100, 100));
        TestSession session = slow.open();
        List<Request.Acquire> waits =
                IntStream.range(0, 9)
                        .mapToObj(owner -> session.acquire("l", owner, LockMode.latch(1)))
                        .toList();
        waits.forEach(slow::apply);
        slow.applyEntry(session.countDown("l", 1, 1), session.delete("l", LockMode.Kind.LATCH));
        assertThat(waits).allMatch(slow::holds);
        slow.restart();
        assertThat(slow.apply(session.acquire("l", 99, LockMode.latch(1))))
                .isInstanceOf(Outcome.Queued.class);
    }

    @Test
    void aSemaphoreWhoseNumberIsDeletedHasWhatItsOldestClaimDeclares() {
        log.apply(careless.resize("s", 10));
        Request.Acquire oldest = careless.acquire("s", 1, LockMode.semaphore(4, 5));
        Request.Acquire large = other.acquire("s", 2, LockMode.semaphore(8, 9));
        log.applyEntry(oldest, other.acquire("s", 1, LockMode.semaphore(1, 9)), large);
        assertThat(log.apply(other.delete("s", LockMode.Kind.SEMAPHORE)))
                .isEqualTo(new Outcome.Done());
        assertThat(log.refusalOfWaiter(large)).isEqualTo(ErrorCode.TOO_MANY_PERMITS);
        log.apply(careless.cancel(oldest));
        log.restart();
        assertThat(log.machine().inventory().permits(new LockName("s"))).isEqualTo(5);
        assertThat(log.refusal(other.delete("s", LockMode.Kind.SEMAPHORE)))
                .isEqualTo(ErrorCode.NOT_HOLDER);
    }

    @Test
    void latchesAndResizedSemaphoresHaveQuotasThatOutliveSessions() {
        log.apply(careless.countDown("import/1", 2, 1));
        setQuota(Quota.Scope.PREFIX, "import/", Quota.Resource.LATCHES, 1);
        setQuota(Quota.Scope.CLIENT, "", Quota.Resource.SEMAPHORES, 1);
        log.applyEntry(Command.of(careless.resize("s1", 2)), careless.close());
        log.restart();
        TestSession again = log.open("careless");
        assertThat(log.refusal(again.resize("s2", 2))).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(log.refusal(other.countDown("import/2", 2, 1)))
                .isEqualTo(ErrorCode.LIMIT_REACHED);
        log.applyEntry(
                new Command.ForceDelete(new LockName("s1")),
                new Command.ForceDelete(new LockName("import/1")));
        assertThat(log.apply(again.resize("s2", 2))).isEqualTo(new Outcome.Done());
        assertThat(log.apply(other.countDown("import/2", 2, 1))).isEqualTo(new Outcome.Counted(1));
    }

    @Test
    void aReservationCountsAsALockOfTheClientThatLeftIt() {
        setQuota(Quota.Scope.CLIENT, "", Quota.Resource.LOCKS, 1);
        Request.Acquire first = careless.acquire("r");
        log.apply(first);
        long token = log.token(first);
        log.applyEntry(Command.of(careless.detach("r", token, 5_000, 7)), careless.close());
        log.restart();
        assertThat(stored())
                .containsExactly(
                        new StoredEntry(
                                new LockName("r"),
                                StoredEntry.Kind.RESERVATION,
                                "careless",
                                1,
                                0,
                                5_000));
        TestSession again = log.open("careless");
        assertThat(log.refusal(again.acquire("second"))).isEqualTo(ErrorCode.LIMIT_REACHED);
        Request.TakeUp takeUp = again.takeUp("r", token, 7);
        assertThat(log.apply(takeUp)).as("its own").isInstanceOf(Outcome.Granted.class);
        assertThat(stored()).isEmpty();
    }

    @Test
    void anOperatorDeletesAReservationAndTheLockPassesOn() {
        Request.Acquire first = careless.acquire("r");
        Request.Acquire next = other.acquire("r");
        log.applyEntry(first, next);
        assertThat(log.refusal(new Command.ForceDelete(new LockName("r"))))
                .as("a hold is not deleted")
                .isEqualTo(ErrorCode.NOT_HOLDER);
        log.apply(careless.detach("r", log.token(first), 5_000, 7));
        assertThat(log.apply(new Command.ForceDelete(new LockName("r"), 0)))
                .isEqualTo(new Outcome.Done());
        assertThat(log.holds(next)).isTrue();
    }

    @Test
    void aRestoredClusterKeepsClientsAndWhatIsLeftOfEachLifetime() {
        log.advanceMillis(50_000);
        log.applyEntry(
                careless.countDown("l", 2, 1, 1_000),
                other.resize("s", 2),
                careless.holdAtLeast("r", 3_000));
        log.advanceMillis(400);
        log.apply(new Command.Stamp());
        Survivors survivors = new Survivors(log.snapshot());
        assertThat(survivors.latches())
                .containsExactly(new LatchRecord(new LockName("l"), 2, 1, "careless", 600));
        assertThat(survivors.limits())
                .containsExactly(new SemaphoreLimit(new LockName("s"), 2, "other", 0));
        Grant reservation = survivors.reservations(1).get(0).hold();
        assertThat(reservation.deadlineMillis()).isEqualTo(2_600);
        assertThat(reservation.handover()).isEqualTo(new Handover("careless", 2_600, null));
    }
}
