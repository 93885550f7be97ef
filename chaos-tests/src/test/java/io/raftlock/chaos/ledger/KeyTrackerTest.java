package io.raftlock.chaos.ledger;

import static io.raftlock.protocol.KeyTransaction.NO_VALUE;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Results that only a faulty state machine has, and so no replay can produce. */
class KeyTrackerTest {

    private static final LockName NAME = new LockName("k");
    private static final Claim OF_JAVA =
            new Claim(new SessionId(2), 1, new LockRequest(NAME, 1, 0, "77"));

    private final HoldTracker holds = new HoldTracker();
    private final KeyTracker keys = new KeyTracker(holds);

    private void transact(KeyTransaction transaction, boolean isTestTrue, long position) {
        KeyResult.Key key = new KeyResult.Key(NO_VALUE, 0, position);
        keys.transacted(
                new Request.Transact(new SessionId(1), position, 0, transaction),
                new KeyResult(isTestTrue ? 1 : 0, false, List.of(key)),
                position);
    }

    private void set(long value, long position) {
        transact(Transactions.setIfFree("k", value, 100), false, position);
    }

    private void expireAt(long clockMillis) {
        holds.beginEntry(clockMillis);
        holds.expireReservation(NAME, 15);
    }

    @Test
    void aNameIsFreeAtTheExpiryOfItsKey() {
        set(1, 10);
        expireAt(100);
        set(2, 20);
        assertThat(holds.anomalies()).isEmpty();
    }

    @Test
    void aKeyThatEndsBeforeItsExpiryIsFound() {
        set(1, 10);
        expireAt(99);
        set(2, 20);
        assertThat(holds.anomalies()).anyMatch(each -> each.contains("without room"));
    }

    @Test
    void aKeyThatEndsBeforeTheTimeThatWasAddedIsFound() {
        set(1, 10);
        transact(Transactions.ifEqual("k", 1, Action.PROLONG, 50), true, 11);
        expireAt(149);
        holds.granted(OF_JAVA, 20, 20);
        assertThat(holds.anomalies()).singleElement().asString().contains("without room");
    }

    @Test
    void aKeyThatOvertakesAWaiterIsFound() {
        holds.queued(OF_JAVA, 1, 5);
        set(1, 10);
        assertThat(holds.anomalies()).anyMatch(each -> each.contains("ahead of"));
    }

    @Test
    void aMatchOfAnotherValueIsFound() {
        set(1, 10);
        transact(Transactions.ifEqual("k", 2, Action.DELETE, 0), true, 20);
        assertThat(holds.anomalies()).singleElement().asString().contains("VALUE_IS");
    }

    @Test
    void aDeletionOfAJavaClientsHoldIsFound() {
        holds.granted(OF_JAVA, 5, 5);
        transact(Transactions.ifEqual("k", 2, Action.DELETE, 0), true, 20);
        assertThat(holds.anomalies()).anyMatch(each -> each.contains("not a key"));
    }

    @Test
    void anAdoptionOfAnotherSessionsHoldIsFound() {
        holds.granted(OF_JAVA, 5, 5);
        transact(Transactions.adopt("k", 1, 100), false, 5);
        assertThat(holds.anomalies()).singleElement().asString().contains("does not hold");
    }
}
