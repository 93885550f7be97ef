package io.raftlock.chaos.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Set;

/** The ends of holds and waits get the position of their cause, and need one. */
class EntryNoticesTest {
    private static final LockName K = new LockName("k");
    private static final LockName L = new LockName("l");
    private static final long MAX_HOLD_MILLIS = 50;

    private final LogFixture log = new LogFixture();
    private SessionId session;
    private long maxHoldMillis = MAX_HOLD_MILLIS;

    @BeforeEach
    void open() {
        log.append(new Command.RaiseFormat(Snapshot.LIFETIMES_FORMAT));
        session = log.open("A");
    }

    /** The number is also the id of the call. */
    private Request.Acquire acquire(int number, long owner, LockName lock, LockMode mode) {
        LockRequest request =
                new LockRequest(
                        lock,
                        owner,
                        maxHoldMillis,
                        Integer.toString(number),
                        mode,
                        AcquireTerms.UNTIMED);
        return new Request.Acquire(session, number, 0, true, request);
    }

    private Command resize(int number, int permits) {
        return Command.of(new Request.ResizeSemaphore(session, number, 0, K, permits));
    }

    /** Appends the command between two others, and returns its position. */
    private long appendInBatch(Command command) {
        log.append(List.of(new Command.Stamp(), command, new Command.Stamp()));
        return log.position() + 1;
    }

    private Ledger ledger() {
        Ledger ledger = Ledger.of(List.of(log.journal("n1-1")), Set.of());
        assertThat(ledger.anomalies()).isEmpty();
        return ledger;
    }

    private void assertLastWaitEnded(LockName lock, long position, EndReason how) {
        assertThat(ledger().waits().get(lock.value()))
                .last()
                .extracting(LoggedWait::ended, LoggedWait::how)
                .containsExactly(position, how);
    }

    @Test
    void anAcquireEndsTheExpiredHoldThatItMeets() {
        log.append(acquire(1, 1, K, LockMode.MUTEX));
        log.stamp(MAX_HOLD_MILLIS);
        long position = appendInBatch(Command.of(acquire(2, 2, K, LockMode.MUTEX)));
        assertThat(ledger().holdsOf(1).get(0))
                .extracting(LoggedHold::ended, LoggedHold::how)
                .containsExactly(position, EndReason.MAX_HOLD);
    }

    @Test
    void aResizeGrantsUnderTheOldNumberWhatAnExpiryMakesRoomFor() {
        log.append(acquire(1, 1, K, LockMode.semaphore(3, 3)));
        log.append(acquire(2, 2, K, LockMode.semaphore(3, 3)));
        log.stamp(MAX_HOLD_MILLIS);
        long position = appendInBatch(resize(3, 1));
        assertLastWaitEnded(K, position, EndReason.GRANTED);
        Claim granted = ledger().holdsOf(2).get(0).claim();
        assertThat(ledger().sharing().fitsAfter(granted, List.of(), position)).isFalse();
        assertThat(ledger().sharing().fits(granted, List.of(), position + 1)).isFalse();
    }

    @Test
    void aWaitIsRefusedByTheResizeThatMakesItTooLarge() {
        log.append(acquire(1, 1, K, LockMode.semaphore(2, 4)));
        log.append(acquire(2, 2, K, LockMode.semaphore(3, 4)));
        log.append(List.of(resize(3, 3), resize(4, 2), resize(5, 1)));
        assertLastWaitEnded(K, log.position() + 1, EndReason.OVERSIZED);
    }

    @Test
    void anUpgradeIsRefusedWhenItsReadHoldEnds() {
        log.append(acquire(1, 1, K, LockMode.READ));
        long token = log.position();
        log.append(acquire(2, 2, K, LockMode.READ));
        log.append(acquire(3, 1, K, LockMode.WRITE));
        long position = appendInBatch(Command.of(new Request.Release(session, 4, 0, K, 1, token)));
        assertLastWaitEnded(K, position, EndReason.REFUSED);
    }

    @Test
    void anUpgradeIsRefusedWhenItsOwnersNextRequestEndsTheReadHold() {
        log.append(acquire(1, 1, K, LockMode.READ));
        log.append(acquire(2, 2, K, LockMode.READ));
        log.append(acquire(3, 1, K, LockMode.WRITE));
        log.stamp(MAX_HOLD_MILLIS);
        long position = appendInBatch(Command.of(acquire(4, 1, K, LockMode.READ)));
        assertLastWaitEnded(K, position, EndReason.REFUSED);
    }

    @Test
    void aWaitForALatchIsRefusedWhenItIsDeleted() {
        log.append(acquire(1, 1, K, LockMode.latch(2)));
        long position =
                appendInBatch(
                        Command.of(new Request.Delete(session, 2, 0, K, LockMode.Kind.LATCH)));
        assertLastWaitEnded(K, position, EndReason.REFUSED);
    }

    @Test
    void aWaitIsRefusedWhenAResizeClosesADeadlock() {
        maxHoldMillis = 0;
        log.append(acquire(1, 1, K, LockMode.semaphore(1, 3)));
        log.append(acquire(2, 2, K, LockMode.semaphore(2, 3)));
        log.append(acquire(3, 3, L, LockMode.MUTEX));
        log.append(acquire(4, 3, K, LockMode.semaphore(2, 3)));
        log.append(acquire(5, 1, L, LockMode.MUTEX));
        long position = appendInBatch(resize(6, 2));
        assertLastWaitEnded(L, position, EndReason.REFUSED);
    }

    // -- what a correct state machine never does

    private Claim claim(int number, LockMode mode) {
        return new Claim(session, number, acquire(number, number, K, mode).lock());
    }

    private HoldTracker withHoldAndWait() {
        HoldTracker holds = new HoldTracker();
        holds.formatRaised(Snapshot.LIFETIMES_FORMAT, 0);
        holds.granted(claim(1, LockMode.semaphore(2, 3)), 1, 1);
        holds.queued(claim(2, LockMode.semaphore(3, 3)), 1, 2);
        assertThat(holds.anomalies()).isEmpty();
        return holds;
    }

    @ParameterizedTest
    @EnumSource(names = {"TOO_MANY_PERMITS", "NOT_HOLDER", "CANCELLED", "DEADLOCK", "DENIED"})
    void aRefusalWithoutACauseIsAnAnomaly(ErrorCode code) {
        HoldTracker holds = withHoldAndWait();
        Notice refused = new Notice.WaiterRefused(session, 2, new Outcome.Refused(code));
        EntryNotices notices = new EntryNotices(List.of(refused), holds, new StoredTracker(holds));
        notices.refuseWaiters(new Command.Stamp(), 3);
        notices.endEntry(3);
        assertThat(holds.anomalies()).singleElement().asString().contains(code.name());
    }

    @Test
    void anExpiryIsAnAnomalyIfNoCommandNamesItsLockAndToken() {
        HoldTracker holds = withHoldAndWait();
        Notice ended =
                new Notice.HoldEnded(
                        session, 1, 1, io.raftlock.protocol.EndReason.MAX_HOLD_REACHED);
        EntryNotices notices = new EntryNotices(List.of(ended), holds, new StoredTracker(holds));
        notices.expireHolds(L, token -> true, 3);
        notices.expireHolds(K, token -> token == 2, 4);
        notices.endEntry(4);
        assertThat(holds.anomalies()).singleElement().asString().contains("HoldEnded");
    }

    @Test
    void anOversizedWaitThatGoesOnIsAnAnomaly() {
        HoldTracker holds = withHoldAndWait();
        holds.sharing().resize(K, 2, 3);
        holds.checkSizes(K, 3);
        assertThat(holds.anomalies()).hasSize(1);
        holds.queued(claim(3, LockMode.semaphore(3, 3)), 2, 4);
        assertThat(holds.anomalies()).hasSize(2);
    }

    @Test
    void twoHoldsOfOneOwnerWithOneTokenAreAnAnomaly() {
        HoldTracker holds = new HoldTracker();
        holds.granted(claim(1, LockMode.WRITE), 7, 7);
        holds.granted(new Claim(session, 2, acquire(2, 1, K, LockMode.READ).lock()), 7, 7);
        assertThat(holds.anomalies()).singleElement().asString().contains("ambiguous");
    }
}
