package io.raftlock.server.net;

import static io.raftlock.server.net.UncollectedAcquires.FAILOVER_RECONNECT_GRACE_NANOS;
import static io.raftlock.server.net.UncollectedAcquires.RECONNECT_GRACE_NANOS;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.lock.ClaimState;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.wire.HttpNumbers;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** The leader's timer for HTTP acquires, against callers that come back at the worst moments. */
class UncollectedAcquiresTest {
    private static final LockName NAME = new LockName("orders");
    private static final long NUMBER = HttpNumbers.ofAcquire(1, "mutex", NAME);

    private final FakeLog log = new FakeLog();
    private final SessionId holder = open(1);
    private final SessionId caller = open(2);
    private final ClientConnection gateway = new TestClient(new TestLeader().frontEnd).served();
    private long nowNanos;
    private final UncollectedAcquires acquires = new UncollectedAcquires(log, () -> nowNanos);

    @BeforeEach
    void queueBehindAHolder() {
        acquires.leaderStarted(1);
        log.apply(new Request.Acquire(holder, 1, 0, true, new LockRequest(NAME, 1, 0, "")));
        Request.Acquire acquire =
                new Request.Acquire(caller, NUMBER, 0, true, new LockRequest(NAME, NUMBER, 0, ""));
        log.apply(acquire);
        acquires.applied(gateway, acquire);
    }

    private SessionId open(int secret) {
        List<Verdict> verdicts = new ArrayList<>();
        log.propose(
                new Command.OpenSession(
                        new SessionSecret(secret, secret), 30_000, new ClientMetadata("c", "h", 1)),
                verdicts::add);
        return ((Outcome.SessionOpened) ((Verdict.Done) verdicts.get(0)).outcome()).session();
    }

    private void pass(long nanos) {
        nowNanos += nanos;
        acquires.cancelOverdue(acquires::cancelled);
    }

    private void grant() {
        log.apply(new Request.CancelAcquire(holder, 2, 0, 1));
    }

    private void collect() {
        log.apply(new Request.CancelAcquire(caller, HttpNumbers.spare(NUMBER), 0, 0));
    }

    private void forgetTheId() {
        long later = HttpNumbers.of(1 + HttpNumbers.WINDOW, "anything");
        log.apply(new Request.CancelAcquire(caller, later, HttpNumbers.answeredUpTo(later), 0));
    }

    private ClaimState keepAlive() {
        return log.read(state -> acquires.recordPoll(gateway, state, caller, NUMBER));
    }

    private ClaimState claim() {
        return log.read(state -> state.claimState(caller, NUMBER));
    }

    @Test
    void aWaitLastsWhileItIsAskedAboutAndFiveSecondsLonger() {
        for (int poll = 0; poll < 10; poll++) {
            pass(RECONNECT_GRACE_NANOS - 1);
            assertThat(keepAlive()).isInstanceOf(ClaimState.Waiting.class);
        }
        pass(RECONNECT_GRACE_NANOS);
        assertThat(claim()).isInstanceOf(ClaimState.Gone.class);
    }

    @Test
    void aGrantThatNobodyCollectsPassesOn() {
        grant();
        keepAlive();
        pass(RECONNECT_GRACE_NANOS);
        assertThat(claim()).isInstanceOf(ClaimState.Gone.class);
    }

    @Test
    void aCancelThatIsAppliedAfterTheCollectionDoesNothing() {
        grant();
        log.delay();
        collect();
        pass(RECONNECT_GRACE_NANOS);
        log.applyDelayed();
        pass(RECONNECT_GRACE_NANOS);
        assertThat(claim()).isInstanceOf(ClaimState.Holding.class);
    }

    @Test
    void aCollectionThatIsAppliedAfterTheCancelFindsTheGrantGone() {
        grant();
        log.delay();
        pass(RECONNECT_GRACE_NANOS);
        collect();
        log.applyDelayed();
        assertThat(keepAlive()).isInstanceOf(ClaimState.Gone.class);
    }

    @Test
    void aCancelThatTheLogRefusesIsProposedAgain() {
        log.answerWith(new Verdict.Busy());
        pass(RECONNECT_GRACE_NANOS);
        log.answerWith(null);
        pass(RECONNECT_GRACE_NANOS);
        assertThat(claim()).isInstanceOf(ClaimState.Gone.class);
    }

    @Test
    void aNewLeaderFindsTheWaitInTheStateAndAllowsMoreTime() {
        acquires.leaderStopped();
        pass(FAILOVER_RECONNECT_GRACE_NANOS);
        acquires.leaderStarted(2);
        pass(FAILOVER_RECONNECT_GRACE_NANOS - 1);
        assertThat(claim()).isInstanceOf(ClaimState.Waiting.class);
        pass(1);
        assertThat(claim()).isInstanceOf(ClaimState.Gone.class);
    }

    @Test
    void aNewLeaderLeavesCollectedGrantsAndOtherClientsAlone() {
        grant();
        collect();
        forgetTheId();
        long high = NUMBER + 2;
        log.apply(new Request.Acquire(holder, high, 0, true, new LockRequest(NAME, high, 0, "")));

        acquires.leaderStarted(2);
        pass(FAILOVER_RECONNECT_GRACE_NANOS);

        assertThat(claim()).isInstanceOf(ClaimState.Holding.class);
        ClaimState other = log.read(state -> state.claimState(holder, high));
        assertThat(other).isInstanceOf(ClaimState.Waiting.class);
    }

    @Test
    void aGrantWithAForgottenIdIsHiddenOnceItsCancelIsProposed() {
        forgetTheId();
        grant();
        log.delay();
        pass(RECONNECT_GRACE_NANOS);
        assertThat(keepAlive()).isInstanceOf(ClaimState.Waiting.class);
        acquires.leaderStopped();
        assertThat(keepAlive()).isInstanceOf(ClaimState.Waiting.class);
        log.applyDelayed();
        assertThat(keepAlive()).isInstanceOf(ClaimState.Gone.class);
    }

    @Test
    void aGrantWithAForgottenIdStaysOnceItWasReported() {
        forgetTheId();
        grant();
        assertThat(keepAlive()).isInstanceOf(ClaimState.Holding.class);
        pass(RECONNECT_GRACE_NANOS);
        assertThat(claim()).isInstanceOf(ClaimState.Holding.class);
    }

    @Test
    void aLapsedGrantEndsTheOtherAbandonedAcquiresOfItsSessionAndLock() {
        grant();
        pass(RECONNECT_GRACE_NANOS - 1);
        long sameLock = abandon(2, NAME);
        long otherLock = abandon(3, new LockName("other"));
        pass(1);
        pass(0);
        assertThat(log.<ClaimState>read(state -> state.claimState(caller, sameLock)))
                .isInstanceOf(ClaimState.Gone.class);
        assertThat(log.<ClaimState>read(state -> state.claimState(caller, otherLock)))
                .isInstanceOf(ClaimState.Holding.class);
    }

    private long abandon(long id, LockName name) {
        long number = HttpNumbers.ofAcquire(id, "mutex", name);
        Request.Acquire acquire =
                new Request.Acquire(caller, number, 0, true, new LockRequest(name, number, 0, ""));
        log.apply(acquire);
        acquires.applied(gateway, acquire);
        acquires.callerLeft(gateway, new Request.CallerLeft(caller, number));
        return number;
    }
}
