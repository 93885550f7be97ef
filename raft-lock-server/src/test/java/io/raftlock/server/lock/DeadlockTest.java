package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.Effort;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** An acquire that could never be granted is refused; any other is not. */
@ParameterizedClass
@ValueSource(ints = {Snapshot.KINDS_FORMAT, Snapshot.LIFETIMES_FORMAT, Snapshot.NESTING_FORMAT})
class DeadlockTest {
    private static final LockMode SEMAPHORE = LockMode.semaphore(1, 2);

    @Parameter int format;

    private LockStateMachine machine = new LockStateMachine();
    private SessionId session = new SessionId(0);
    private long index;
    private long number;

    private void begin() {
        machine = new LockStateMachine();
        index = 0;
        number = 0;
        apply(new Command.RaiseFormat(format));
        ClientMetadata client = new ClientMetadata("billing", "web-1", 12);
        session =
                ((Outcome.SessionOpened)
                                apply(
                                        new Command.OpenSession(
                                                new SessionSecret(1, 2), 10_000, client)))
                        .session();
    }

    private Outcome apply(Command command) {
        index++;
        return machine.apply(index, new Entry(0, List.of(command))).outcomes().get(0);
    }

    private Outcome acquire(long owner, LockMode mode, boolean isUntimed, String... names) {
        return acquire(machine, owner, mode, isUntimed, 0, names);
    }

    private Outcome acquire(
            LockStateMachine on,
            long owner,
            LockMode mode,
            boolean isUntimed,
            long maxHoldMillis,
            String... names) {
        number++;
        index++;
        List<LockName> others = Stream.of(names).skip(1).map(LockName::new).toList();
        LockRequest lock =
                new LockRequest(
                        new LockName(names[0]),
                        owner,
                        maxHoldMillis,
                        "",
                        mode,
                        AcquireTerms.of(0, others, isUntimed));
        Command acquire = Command.of(new Request.Acquire(session, number, number - 1, true, lock));
        return on.apply(index, new Entry(0, List.of(acquire))).outcomes().get(0);
    }

    private static boolean isDeadlock(Outcome outcome) {
        return outcome instanceof Outcome.Refused refused && refused.code() == ErrorCode.DEADLOCK;
    }

    @ParameterizedTest
    @CsvSource({"5, 'y is held by  on '", "6, 'y is held by a client on '"})
    void aClientWithoutANameIsDescribedSinceFormat6(int format, String text) {
        TestLog old = TestLog.inFormat(format);
        TestSession one = old.open("");
        TestSession other = old.open("");
        old.applyEntry(one.acquire("x", 1), other.acquire("y", 1));
        old.apply(other.acquireUntimed(1, LockMode.MUTEX, "x"));
        Outcome refused = old.apply(one.acquireUntimed(1, LockMode.MUTEX, "y"));
        assertThat(((Outcome.Refused) refused).detail()).contains(text);
    }

    @Test
    void cyclesAreFoundInTheEntryThatClosesThem() {
        for (int length : new int[] {2, 3, 10}) {
            begin();
            LockMode[] modes = {LockMode.MUTEX, LockMode.WRITE, LockMode.semaphore(2, 2)};
            for (int owner = 0; owner < length; owner++) {
                acquire(owner, modes[owner % 3], true, "lock-" + owner);
            }
            for (int owner = 0; owner < length - 1; owner++) {
                int next = owner + 1;
                assertThat(acquire(owner, modes[next % 3], true, "lock-" + next))
                        .isInstanceOf(Outcome.Queued.class);
            }
            Outcome last = acquire(length - 1, modes[0], true, "lock-0");
            assertThat(isDeadlock(last)).isTrue();
            assertThat(((Outcome.Refused) last).detail())
                    .startsWith("waiting would never end: lock-0 is held by billing on web-1 (pid")
                    .endsWith("lock-%d is held by this owner".formatted(length - 1));
        }
    }

    @Test
    void whoeverGivesUpSomeTimeBlocksNobodyForEver() {
        begin();
        acquire(1, LockMode.MUTEX, true, "a");
        acquire(2, LockMode.MUTEX, true, "b");
        acquire(1, LockMode.MUTEX, false, "b");
        assertThat(acquire(2, LockMode.MUTEX, true, "a")).isInstanceOf(Outcome.Queued.class);

        begin();
        acquire(machine, 1, LockMode.MUTEX, true, 1_000, "a");
        acquire(2, LockMode.MUTEX, true, "b");
        acquire(1, LockMode.MUTEX, true, "b");
        assertThat(acquire(2, LockMode.MUTEX, true, "a")).isInstanceOf(Outcome.Queued.class);
    }

    @Test
    void aPermitThatSomebodyElseCanReturnIsEnough() {
        begin();
        acquire(1, SEMAPHORE, true, "s");
        acquire(2, SEMAPHORE, true, "s");
        acquire(3, LockMode.MUTEX, true, "m");
        acquire(1, LockMode.MUTEX, true, "m");
        assertThat(acquire(3, SEMAPHORE, true, "s")).isInstanceOf(Outcome.Queued.class);
    }

    @Test
    void aReaderBehindAWriterWaitsForTheOtherReadersToo() {
        begin();
        acquire(1, LockMode.READ, true, "rw");
        acquire(2, LockMode.MUTEX, true, "m");
        acquire(3, LockMode.WRITE, true, "rw");
        assertThat(acquire(2, LockMode.READ, true, "rw")).isInstanceOf(Outcome.Queued.class);
        assertThat(isDeadlock(acquire(1, LockMode.MUTEX, true, "m"))).isTrue();
    }

    @Test
    void aSetAtTheHeadOfAFreeLockBlocksItUnlessItCanBePassed() {
        begin();
        acquire(1, LockMode.MUTEX, true, "a");
        acquire(2, LockMode.MUTEX, true, "free", "a");
        assertThat(isDeadlock(acquire(1, LockMode.MUTEX, true, "free")))
                .isEqualTo(format < Snapshot.LIFETIMES_FORMAT);
    }

    @Test
    void acquiresInOneOrderNeverRaiseAnAlarm() {
        Random chance = new Random(24);
        for (int run = 0; run < Effort.scale(100_000); run++) {
            begin();
            int[] next = new int[4];
            for (int step = 0; step < 12; step++) {
                int owner = chance.nextInt(next.length);
                if (next[owner] < 4 && !isWaiting(owner)) {
                    next[owner] += 1 + chance.nextInt(2);
                    int lock = next[owner];
                    assertThat(isDeadlock(acquire(owner, mode(lock, chance), true, "" + lock)))
                            .as("run %d, step %d", run, step)
                            .isFalse();
                }
            }
        }
    }

    private static LockMode mode(int lock, Random chance) {
        return switch (lock % 3) {
            case 0 -> chance.nextBoolean() ? LockMode.READ : LockMode.WRITE;
            case 1 -> SEMAPHORE;
            default -> LockMode.MUTEX;
        };
    }

    private boolean isWaiting(long owner) {
        return machine.snapshot().locks().stream()
                .flatMap(lock -> lock.waiters().stream())
                .anyMatch(waiter -> waiter.lock().owner() == owner);
    }

    /** Lets all owners that do not wait end their holds, and says whether all get their locks. */
    @Test
    void anAlarmIsRaisedIfAndOnlyIfTheWaitWouldNeverEnd() {
        Random chance = new Random(25);
        int alarms = 0;
        for (int run = 0; run < Effort.scale(3_000); run++) {
            begin();
            for (int step = 0; step < 14; step++) {
                int owner = chance.nextInt(4);
                if (isWaiting(owner)) {
                    continue;
                }
                int lock = chance.nextInt(5);
                LockMode mode = mode(lock, chance);
                String[] names =
                        lock == 2 && chance.nextBoolean()
                                ? new String[] {"2", "5"}
                                : new String[] {"" + lock};
                LockStateMachine unchecked = new LockStateMachine(machine.snapshot());
                long before = index;
                acquire(unchecked, owner, mode, false, 0, names);
                index = before;
                number--;
                boolean isAlarm = isDeadlock(acquire(owner, mode, true, names));
                assertThat(isAlarm)
                        .as("run %d, step %d: %d wants %s", run, step, owner, List.of(names))
                        .isEqualTo(!endsFor(unchecked, owner));
                alarms += isAlarm ? 1 : 0;
            }
        }
        assertThat(alarms).isGreaterThan(Effort.scale(300));
    }

    private boolean endsFor(LockStateMachine state, long owner) {
        long at = index + 1;
        long request = number + 1;
        while (true) {
            List<Long> waiting =
                    state.snapshot().locks().stream()
                            .flatMap(lock -> lock.waiters().stream())
                            .map(waiter -> waiter.lock().owner())
                            .toList();
            if (!waiting.contains(owner)) {
                return true;
            }
            List<Grant> ending = new ArrayList<>();
            state.snapshot().locks().forEach(lock -> ending.addAll(lock.holds()));
            ending.removeIf(hold -> waiting.contains(hold.claim().lock().owner()));
            if (ending.isEmpty()) {
                return false;
            }
            for (Grant hold : ending) {
                at++;
                request++;
                LockRequest lock = hold.claim().lock();
                Command release =
                        Command.of(
                                new Request.Release(
                                        session,
                                        request,
                                        0,
                                        lock.name(),
                                        lock.owner(),
                                        hold.token()));
                state.apply(at, new Entry(0, List.of(release)));
            }
        }
    }
}
