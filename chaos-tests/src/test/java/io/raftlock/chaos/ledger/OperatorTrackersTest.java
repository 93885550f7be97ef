package io.raftlock.chaos.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.ledger.QuotaTracker.Decision;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Outcomes of forced releases and quotas that only a faulty state machine has. */
class OperatorTrackersTest {

    private static final LockName HELD = new LockName("k/1");
    private static final LockName FREE = new LockName("k/2");
    private static final long TOKEN = 5;

    private final HoldTracker holds = new HoldTracker();
    private final ForceTracker forces = new ForceTracker(holds, new KeyTracker(holds));
    private final QuotaTracker quotas = new QuotaTracker(holds);

    @BeforeEach
    void hold() {
        holds.granted(claim(1), TOKEN, TOKEN);
    }

    private static Claim claim(long number) {
        return new Claim(new SessionId(1), number, new LockRequest(HELD, number, 0, ""));
    }

    private void endByForceAt(long clockMillis) {
        holds.beginEntry(clockMillis);
        assertThat(holds.expired(HELD, 1, 1, true, 20)).isTrue();
    }

    private void limit(Quota.Resource resource, int most) {
        quotas.set(new Quota(Quota.Scope.PREFIX, "k/", resource, most));
    }

    @Test
    void aHoldMayEndHalfASecondAfterItsGracePeriod() {
        forces.forced(new Command.ForceRelease(HELD, TOKEN, 100, ""), true, 10);
        endByForceAt(600);
        assertThat(holds.anomalies()).isEmpty();
    }

    @Test
    void anEarlierEndIsFound() {
        forces.forced(new Command.ForceRelease(HELD, TOKEN, 100, ""), true, 10);
        endByForceAt(599);
        assertThat(holds.anomalies()).hasSize(1);
    }

    @Test
    void aForcedReleaseThatIgnoresItsTokenIsFoundAndSoIsItsEffect() {
        forces.forced(new Command.ForceRelease(HELD, TOKEN - 1, 0, ""), true, 10);
        endByForceAt(10_000);
        assertThat(holds.anomalies()).hasSize(2);
    }

    @Test
    void aLockBeyondTheQuotaIsFound() {
        limit(Quota.Resource.LOCKS, 1);
        quotas.decided(FREE, Decision.OVER_QUOTA, 10);
        quotas.decided(HELD, Decision.QUEUED, 11);
        quotas.decided(new LockName("other"), Decision.GRANTED, 12);
        assertThat(quotas.problems()).isEmpty();
        quotas.decided(FREE, Decision.GRANTED, 13);
        assertThat(quotas.problems()).hasSize(1);
    }

    @Test
    void aWaiterBeyondTheQuotaIsFound() {
        limit(Quota.Resource.WAITERS, 1);
        quotas.decided(HELD, Decision.QUEUED, 10);
        holds.queued(claim(2), 1, 10);
        assertThat(quotas.problems()).isEmpty();
        quotas.decided(HELD, Decision.QUEUED, 11);
        assertThat(quotas.problems()).hasSize(1);
    }

    @Test
    void aRefusalAfterTheQuotaWasRemovedIsFound() {
        limit(Quota.Resource.LOCKS, 1);
        limit(Quota.Resource.LOCKS, Quota.UNLIMITED);
        quotas.decided(FREE, Decision.OVER_QUOTA, 10);
        assertThat(quotas.problems()).hasSize(1);
    }
}
