package io.raftlock.chaos.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.Test;

import java.util.List;

/** A lock stays taken for as long as it is reserved, and no longer. */
class ReservationsTest {
    private static final LockName K = new LockName("k");
    private static final SessionId SESSION = new SessionId(1);
    private static final long TOKEN = 1;

    private final HoldTracker holds = new HoldTracker();

    private static Claim claim(long number, long minHoldMillis) {
        AcquireTerms terms = AcquireTerms.of(minHoldMillis, List.of(), true);
        return new Claim(SESSION, number, new LockRequest(K, number, 0, "", LockMode.MUTEX, terms));
    }

    /** Detaches a hold for 100 ms at 0 ms, and takes it up at position 3. */
    private void detachAndTakeUp(int format, long minHoldMillis) {
        holds.formatRaised(format, 0);
        holds.granted(claim(1, minHoldMillis), TOKEN, 1);
        holds.detached(detach(), Math.max(100, minHoldMillis), 2);
        holds.takenUp(claim(3, 0), TOKEN, 3, 3);
    }

    private static Request.DetachHold detach() {
        return new Request.DetachHold(SESSION, 2, 0, K, 1, TOKEN, 100, 5);
    }

    /** Returns the tokens that keep the lock after a request has met it at that time. */
    private List<Long> tokensAt(long clockMillis) {
        holds.beginEntry(clockMillis);
        holds.expireReservation(K, 9);
        assertThat(holds.anomalies()).isEmpty();
        return holds.holds().stream()
                .filter(held -> held.how() == EndReason.NONE)
                .map(LoggedHold::token)
                .toList();
    }

    @Test
    void aCancelledTakeUpRestoresTheReservationWithItsTokenAndEnd() {
        detachAndTakeUp(Snapshot.LIFETIMES_FORMAT, 0);
        holds.beginEntry(60);
        holds.cancelled(SESSION.value(), 3, 4);
        assertThat(tokensAt(99)).containsExactly(TOKEN);
        assertThat(tokensAt(100)).isEmpty();
    }

    @Test
    void aCancelledTakeUpFreesTheLockUnderAnOlderFormat() {
        detachAndTakeUp(Snapshot.KINDS_FORMAT, 200);
        holds.cancelled(SESSION.value(), 3, 4);
        assertThat(tokensAt(0)).isEmpty();
    }

    @Test
    void aMinimumHoldSurvivesDetachAndTakeUp() {
        detachAndTakeUp(Snapshot.LIFETIMES_FORMAT, 200);
        holds.released(new Request.Release(SESSION, 4, 0, K, 3, 3), 4);
        assertThat(tokensAt(199)).containsExactly(3L);
        assertThat(tokensAt(200)).isEmpty();
    }

    @Test
    void aHoldDetachedBeforeAnUpgradePassesNoMinimumHoldOn() {
        holds.granted(claim(1, 200), TOKEN, 1);
        holds.detached(detach(), 200, 2);
        holds.formatRaised(Snapshot.LIFETIMES_FORMAT, 2);
        holds.takenUp(claim(3, 0), TOKEN, 3, 3);
        holds.released(new Request.Release(SESSION, 4, 0, K, 3, 3), 4);
        assertThat(tokensAt(0)).isEmpty();
    }

    @Test
    void aGrantWithinARestoredReservationIsAnAnomaly() {
        detachAndTakeUp(Snapshot.LIFETIMES_FORMAT, 0);
        holds.cancelled(SESSION.value(), 3, 4);
        holds.granted(claim(5, 0), 5, 5);
        assertThat(holds.anomalies()).singleElement().asString().contains("without room");
    }

    @Test
    void aTakeUpAfterTheRestoredEndIsAnAnomaly() {
        detachAndTakeUp(Snapshot.LIFETIMES_FORMAT, 0);
        holds.cancelled(SESSION.value(), 3, 4);
        holds.beginEntry(100);
        holds.takenUp(claim(5, 0), TOKEN, 5, 5);
        assertThat(holds.anomalies()).singleElement().asString().contains("not reserved");
    }

    @Test
    void aDetachThatCutsTheMinimumHoldShortIsAnAnomaly() {
        holds.granted(claim(1, 200), TOKEN, 1);
        holds.detached(detach(), 100, 2);
        assertThat(holds.anomalies()).singleElement().asString().contains("and not 200");
    }
}
