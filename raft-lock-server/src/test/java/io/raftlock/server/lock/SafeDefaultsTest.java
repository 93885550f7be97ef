package io.raftlock.server.lock;

import static io.raftlock.protocol.ProtocolLimits.FORCED_STOP_MILLIS;
import static io.raftlock.protocol.Request.ForceRelease.UNTIL_HEARD;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.backup.FirstState;
import io.raftlock.server.backup.Restored;

import org.junit.jupiter.api.Test;

/** The rules of format 9, and what format 8 decides instead. */
class SafeDefaultsTest {
    private static final LockName X = new LockName("x");
    private static final long HOUR = 3_600_000;

    private final TestLog log = TestLog.inFormat(Snapshot.DISCARDS_FORMAT);

    private void raise() {
        log.apply(new Command.RaiseFormat(Snapshot.SAFE_DEFAULTS_FORMAT));
    }

    private static Command force(long graceMillis) {
        return new Command.ForceRelease(X, 0, graceMillis, "hung");
    }

    @Test
    void aHolderThatDoesNotHearKeepsTheLockForItsLease() {
        TestSession holder = log.open();
        Request.Acquire next = log.open().acquire("x");
        log.applyEntry(holder.acquire("x"), next);
        assertThat(log.refusal(force(UNTIL_HEARD))).isEqualTo(ErrorCode.MALFORMED);
        raise();
        log.apply(force(UNTIL_HEARD));
        log.restart();
        assertThat(log.machine().recalls(holder.id(), 0, SessionRecalls.MAX_PER_KEEP_ALIVE))
                .singleElement()
                .matches(Recall::isImmediate);
        log.apply(holder.extend("x", log.hold("x").token(), HOUR));
        log.pass(log.machine().ttlMillis(holder.id()).orElseThrow() + FORCED_STOP_MILLIS - 1);
        assertThat(log.waits(next)).isTrue();
        log.pass(1);
        assertThat(log.holds(next)).isTrue();
    }

    @Test
    void anExplicitGracePeriodEndsTheWait() {
        raise();
        log.apply(log.open().acquire("x"));
        log.applyEntry(force(UNTIL_HEARD), force(20), force(UNTIL_HEARD));
        assertThat(log.hold("x").deadlineMillis()).isEqualTo(20 + FORCED_STOP_MILLIS);
    }

    @Test
    void aReservationNeedsAGracePeriod() {
        raise();
        TestSession holder = log.open();
        log.apply(holder.acquire("x"));
        log.apply(holder.detach("x", log.hold("x").token(), HOUR, 7));
        Grant reservation = log.hold("x");
        assertThat(log.refusal(force(UNTIL_HEARD))).isEqualTo(ErrorCode.CHANGE_REFUSED);
        assertThat(log.hold("x")).isEqualTo(reservation);
        log.apply(force(20));
        assertThat(log.hold("x").deadlineMillis()).isEqualTo(20);
    }

    @Test
    void theLongestLeaseStartsFromTheStateAndOutlivesItsHolder() {
        TestSession holder = log.open();
        reserveAndLetExpire(holder, 9 * HOUR);
        log.apply(holder.holdAtLeast("y", HOUR));
        assertThat(log.snapshot().longestLeaseMillis()).isZero();
        assertThat(FirstState.longestGrantedMillis(log.snapshot())).isEqualTo(HOUR);
        raise();
        assertThat(log.snapshot().longestLeaseMillis()).isEqualTo(HOUR);

        reserveAndLetExpire(holder, 2 * HOUR);
        log.restart();
        assertThat(log.snapshot().longestLeaseMillis()).isEqualTo(2 * HOUR);
        log.apply(holder.holdAtLeast("z", 3 * HOUR));
        assertThat(log.snapshot().longestLeaseMillis()).isEqualTo(3 * HOUR);
        SessionSecret secret = new SessionSecret(77, 77);
        Outcome.SessionOpened opened =
                (Outcome.SessionOpened) log.apply(TestLog.opening(secret, 4 * HOUR));
        log.apply(new Command.CloseSession(opened.session(), secret));

        Snapshot restored = Restored.state(log.snapshot(), 1L << 40, 1);
        assertThat(FirstState.longestGrantedMillis(restored)).isEqualTo(4 * HOUR);
    }

    private void reserveAndLetExpire(TestSession holder, long millis) {
        log.apply(holder.acquire("x"));
        log.apply(holder.detach("x", log.hold("x").token(), millis, 7));
        log.pass(millis);
    }

    @Test
    void onlyASecretThatIsSetInFormat9IsRequired() {
        change(new UserChange.Add("old", Login.hash("1")));
        change(new UserChange.Add("renewed", Login.hash("2")));
        raise();
        change(new UserChange.Renew("renewed", Login.hash("3")));
        change(new UserChange.Add("new", Login.hash("4")));
        change(new UserChange.Add("certified", ""));
        log.restart();
        assertThat(log.snapshot().users())
                .filteredOn(User::requiresSecret)
                .extracting(User::name)
                .containsExactly("new", "renewed");
    }

    private void change(UserChange change) {
        log.apply(new Command.ChangeUser(change));
    }
}
