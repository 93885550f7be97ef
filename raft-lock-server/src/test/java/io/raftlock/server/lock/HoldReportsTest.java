package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.HoldRecord.Kind;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.server.format.Formats;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** What the state machine tells the history. */
class HoldReportsTest {
    private static final LockName A = new LockName("a");

    private final TestLog log = TestLog.inFormat(Formats.NEWEST);
    private final TestSession job = log.open("job");
    private final List<HoldRecord> ended = new ArrayList<>();
    private final List<String> granted = new ArrayList<>();
    private final List<String> failed = new ArrayList<>();

    @BeforeEach
    void observe() {
        log.advanceMillis(1_000);
        log.apply(new Command.SetKeyLimits(new KeyLimits(60_000, true)));
        listen();
    }

    private void listen() {
        log.machine()
                .reports()
                .sendTo(
                        new HoldObserver() {
                            @Override
                            public void granted(LockName name) {
                                granted.add(name.value());
                            }

                            @Override
                            public void failed(LockName name) {
                                failed.add(name.value());
                            }

                            @Override
                            public void ended(HoldRecord hold) {
                                ended.add(hold);
                            }
                        });
    }

    private long take(Request.Acquire acquire) {
        return ((Outcome.Granted) log.apply(acquire)).token();
    }

    private List<String> outcomes() {
        return ended.stream()
                .map(hold -> hold.kind().word() + " " + hold.outcome().word())
                .toList();
    }

    private void expireSession(TestSession session) {
        long last = log.machine().lastCommand(session.id()).orElseThrow();
        log.apply(new Command.ExpireSession(session.id(), last));
    }

    private Request.Transact key(Action action, String value) {
        Bytes bytes = new Bytes(value.getBytes(StandardCharsets.UTF_8));
        KeyTransaction.Change change =
                new KeyTransaction.Change(0, action, bytes, action == Action.DELETE ? 0 : 500);
        return job.transact(
                new KeyTransaction(
                        List.of(A),
                        List.of(),
                        List.of(new KeyTransaction.Step(KeyTransaction.Guard.ALWAYS, change)),
                        false));
    }

    @Test
    void aReleasedHoldHasItsHolderTokenAndTimes() {
        long token = take(job.acquire("a"));
        log.advanceMillis(250);
        log.apply(job.release("a", token));

        assertThat(outcomes()).containsExactly("mutex released");
        HoldRecord hold = ended.get(0);
        assertThat(hold.token()).isEqualTo(token);
        assertThat(hold.session()).isEqualTo(job.id());
        assertThat(hold.client().name()).isEqualTo("job");
        assertThat(hold.endedMillis() - hold.beganMillis()).isEqualTo(250);
    }

    @Test
    void anExpiredSessionLosesEachLockOfItsSetAndTheNextTokenFollowsTheLoss() {
        log.apply(job.acquireUntimed(1, LockMode.MUTEX, "a", "b"));
        log.apply(log.open().acquire("a"));
        expireSession(job);

        assertThat(ended)
                .extracting(hold -> hold.name().value(), HoldRecord::outcome)
                .containsExactly(
                        tuple("a", HoldRecord.Outcome.SESSION_EXPIRED),
                        tuple("b", HoldRecord.Outcome.SESSION_EXPIRED));
        assertThat(ended).extracting(HoldRecord::id).doesNotHaveDuplicates();
        assertThat(log.hold("a").token()).isGreaterThanOrEqualTo(ended.get(0).firstTokenAfter());
    }

    @Test
    void aHoldPastItsLimitIsLostEvenIfItsReleaseArrivesBeforeTheExpiry() {
        log.apply(job.lease("a", 100));
        long late = take(job.lease("b", 500));
        log.pass(100);
        log.advanceMillis(400);
        log.apply(job.release("b", late));

        assertThat(outcomes()).containsExactly("mutex time-limit", "mutex time-limit");
    }

    @Test
    void aForcedHoldNamesTheOperatorWhetherItGivesWayOrIsEnded() {
        long token = take(job.acquire("a"));
        log.apply(job.acquire("b"));
        for (String name : List.of("a", "b")) {
            Command force = new Command.ForceRelease(new LockName(name), 0, 100, "hangs");
            log.apply(new Command.Attributed("alice", "hangs", force));
        }
        log.apply(job.release("a", token));
        log.pass(1_000);

        assertThat(ended)
                .extracting(HoldRecord::outcome, HoldRecord::forcedBy, HoldRecord::reason)
                .containsExactly(
                        tuple(HoldRecord.Outcome.FORCED, "alice", "hangs"),
                        tuple(HoldRecord.Outcome.FORCED, "alice", "hangs"));
    }

    @Test
    void onlyTheSessionThatAnOperatorEndsCountsAsForced() {
        TestSession other = log.open();
        log.apply(job.acquire("a"));
        log.apply(other.acquire("b"));
        log.applyEntry(new Command.Attributed("alice", "stuck", job.close()), other.close());

        assertThat(ended)
                .extracting(HoldRecord::outcome, HoldRecord::forcedBy)
                .containsExactly(
                        tuple(HoldRecord.Outcome.FORCED, "alice"),
                        tuple(HoldRecord.Outcome.SESSION_CLOSED, ""));
    }

    @Test
    void aClientThatGivesUpItsLeaseHasLostItsHolds() {
        log.apply(job.acquire("a"));
        log.apply(job.acquire("b"));
        log.apply(new Command.ForceRelease(new LockName("b"), 0, 100, "hangs"));
        log.apply(Command.Attributed.givenUp(job.close()));

        assertThat(outcomes()).containsExactly("mutex gave-up", "mutex forced");
        assertThat(ended).allMatch(hold -> hold.outcome().isLoss());
    }

    @Test
    void aDetachedHoldGoesOnAsAReservationUntilItIsTakenUp() {
        long token = take(job.acquire("a"));
        log.apply(job.detach("a", token, 5_000, 77));
        log.apply(log.open().takeUp("a", token, 77));

        assertThat(outcomes()).containsExactly("mutex detached", "reservation taken-up");
    }

    @Test
    void aKeyThatExpiresIsNotLostAndItsValueIsNotReported() {
        log.apply(key(Action.TAKE, "first-secret"));
        log.apply(key(Action.REPLACE, "second-secret"));
        log.pass(500);
        log.apply(key(Action.TAKE, "third-secret"));
        log.apply(key(Action.DELETE, ""));

        assertThat(outcomes()).containsExactly("key replaced", "key expired", "key released");
        assertThat(ended.toString()).doesNotContain("secret");
        assertThat(granted).hasSize(3);
    }

    @Test
    void aKeyThatIsFreedByForceIsLost() {
        log.apply(key(Action.TAKE, "v"));
        log.apply(new Command.ForceRelease(A, 0, 0, "stuck"));
        log.pass(10);

        assertThat(ended)
                .extracting(HoldRecord::kind, HoldRecord::outcome, HoldRecord::reason)
                .containsExactly(tuple(Kind.KEY, HoldRecord.Outcome.FORCED, "stuck"));
    }

    @Test
    void aNodeThatLoadsASnapshotDuringTheGracePeriodStillReportsTheLosses() {
        log.apply(key(Action.TAKE, "v"));
        log.apply(job.acquire("b"));
        log.apply(new Command.ForceRelease(A, 0, 100, "stuck"));
        log.apply(new Command.ForceRelease(new LockName("b"), 0, 100, "stuck"));
        log.restart();
        listen();
        log.pass(1_000);

        assertThat(outcomes()).containsExactlyInAnyOrder("key forced", "mutex forced");
    }

    @Test
    void aCachedLockIsOneHoldWithARangeOfTokens() {
        long token = take(job.cache("a"));
        log.apply(job.close());

        assertThat(ended).singleElement().matches(hold -> hold.lastToken() > token);
    }

    @Test
    void triesAndAbandonedWaitsCountAsFailures() {
        log.apply(job.acquire("a"));
        TestSession other = log.open();
        log.apply(other.tryAcquire("a"));
        Request.Acquire wait = other.acquire("a");
        log.apply(wait);
        assertThat(log.machine().reports().queueLengths(10)).containsEntry(A, 1);
        log.apply(other.cancel(wait));

        assertThat(granted).containsExactly("a");
        assertThat(failed).containsExactly("a", "a");
        assertThat(ended).isEmpty();
    }
}
