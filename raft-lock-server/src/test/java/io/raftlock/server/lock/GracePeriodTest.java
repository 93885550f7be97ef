package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import org.junit.jupiter.api.Test;

import java.util.List;

/** A cluster that takes the place of a lost one. */
class GracePeriodTest {
    private static final long EPOCH_BASE = 1L << 55;
    private static final long GRACE_MILLIS = 10_000;
    private static final Outcome BUSY = new Outcome.Refused(ErrorCode.BUSY);

    private final TestLog log =
            new TestLog(
                    new LockStateMachine(
                            Snapshots.of(
                                    1,
                                    0,
                                    EPOCH_BASE,
                                    GRACE_MILLIS,
                                    Snapshot.MEMBERSHIP_FORMAT,
                                    Membership.UNKNOWN,
                                    List.of(),
                                    List.of())));

    @Test
    void noSessionIsOpenedBeforeTheGracePeriodIsOver() {
        Command open = TestLog.opening(new SessionSecret(1, 1), TestLog.TTL_MILLIS);
        assertThat(log.apply(open)).isEqualTo(BUSY);
        log.advanceMillis(GRACE_MILLIS - 1);
        assertThat(log.apply(open)).isEqualTo(BUSY);
        log.restart();
        assertThat(log.apply(open)).isEqualTo(BUSY);
        log.advanceMillis(1);
        assertThat(log.apply(open)).isInstanceOf(Outcome.SessionOpened.class);
    }

    @Test
    void theLogNeedsStampsUntilTheGracePeriodIsOver() {
        assertThat(log.machine().hasDeadlines()).isTrue();
        log.advanceMillis(GRACE_MILLIS);
        log.apply(new Command.Stamp());
        assertThat(log.machine().hasDeadlines()).isFalse();
    }

    @Test
    void sessionsAndTokensAreAboveAllOfTheClusterBefore() {
        log.advanceMillis(GRACE_MILLIS);
        TestSession session = log.open();
        Request.Acquire acquire = session.acquire("a");
        log.apply(acquire);
        assertThat(session.id().value()).isGreaterThan(EPOCH_BASE);
        assertThat(log.token(acquire)).isGreaterThan(session.id().value());
        assertThat(log.snapshot().highestToken()).isGreaterThanOrEqualTo(log.token(acquire));
    }

    @Test
    void aSessionOfTheClusterBeforeHasEnded() {
        SessionId before = new SessionId(LogPosition.of(3, 0).value());
        Request.Acquire acquire = new TestSession(before, new SessionSecret(1, 1)).acquire("a");
        assertThat(log.apply(acquire)).isEqualTo(new Outcome.Refused(ErrorCode.SESSION_EXPIRED));
    }

    @Test
    void aRestartProlongsTheGracePeriodAndLiftsTheTokens() {
        long floor = EPOCH_BASE * 2;
        Command open = TestLog.opening(new SessionSecret(1, 1), TestLog.TTL_MILLIS);
        log.advanceMillis(GRACE_MILLIS - 1);
        log.apply(new Command.RestartGrace(floor, GRACE_MILLIS));
        log.apply(new Command.RestartGrace(1, 1));
        log.restart();
        log.advanceMillis(GRACE_MILLIS - 1);
        assertThat(log.apply(open)).isEqualTo(BUSY);
        log.advanceMillis(1);
        assertThat(log.open().id().value()).isGreaterThan(floor);
    }

    @Test
    void aClusterThatHasSessionsGoesOnServing() {
        log.advanceMillis(GRACE_MILLIS);
        TestSession session = log.open();
        assertThat(log.apply(new Command.RestartGrace(EPOCH_BASE * 2, GRACE_MILLIS)))
                .isEqualTo(new Outcome.Refused(ErrorCode.CHANGE_REFUSED));
        assertThat(log.machine().isInGracePeriod()).isFalse();
        assertThat(log.machine().isFromBeforeRestore(session.id())).isFalse();
    }
}
