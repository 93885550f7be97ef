package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.ledger.Deferrals;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.Ledger;
import io.raftlock.chaos.ledger.LogFixture;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.LoggedWait;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Capacity;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Grants may be late only after an entry that had no room for them (invariants 13 and 19). */
class DeferredGrantsTest {
    private static final int ROOM = Capacity.STANDARD.changesPerEntry();
    private static final int SET_SIZE = 16;

    private final RunFixture run = new RunFixture();
    private final LogFixture log = run.log();
    private long freed;
    private long caughtUp;

    /** Ends a session whose locks are awaited by enough sets to fill an entry, and by two more. */
    @BeforeEach
    void freeMoreThanAnEntryCanGrant() {
        log.append(new Command.RaiseFormat(Snapshot.LIFETIMES_FORMAT));
        SessionId holder = run.session("H");
        for (int set = 0; set <= ROOM / SET_SIZE; set++) {
            String prefix = set + "/";
            String[] names =
                    IntStream.range(0, SET_SIZE).mapToObj(i -> prefix + i).toArray(String[]::new);
            log.acquire(holder, names[0], 0, true);
            log.acquireSet(run.session("W" + set), 0, true, names);
        }
        log.acquire(holder, "mutex", 0, true);
        log.acquire(run.session("M"), "mutex", 1, true);
        log.acquire(holder, "shared", 0, LockMode.WRITE);
        log.acquire(run.session("S"), "shared", 2, LockMode.READ);
        log.expire(holder);
        freed = log.position();
        log.acquire(run.session("M"), "other", 0, true);
        log.append(new Command.Stamp());
        caughtUp = log.position();
    }

    @Test
    void grantsThatAnEntryHadNoRoomForComeWithALaterStamp() {
        Evidence evidence = run.evidence();
        assertThat(evidence.ledger().holdsOf(1).get(0).granted()).isEqualTo(caughtUp);
        assertThat(evidence.ledger().holdsOf(2).get(0).granted()).isEqualTo(caughtUp);
        assertThat(new QueueCheck().check(evidence)).isEmpty();
        assertThat(new LockSetCheck().check(evidence)).isEmpty();
    }

    @Test
    void aWaitThatOutlastsTheDeferralOrPrecedesItIsFound() {
        Ledger ledger = run.evidence().ledger();
        for (String lock : List.of("mutex", "shared")) {
            assertThat(findings(ledger, lock, freed, caughtUp)).as(lock).isZero();
            assertThat(findings(ledger, lock, freed, caughtUp + 1)).as(lock).isEqualTo(3);
            assertThat(findings(ledger, lock, freed - 1, caughtUp)).as(lock).isEqualTo(3);
        }
    }

    /** Applies all three checks of wake-ups to a hand-over of the lock at other positions. */
    private static long findings(Ledger ledger, String lock, long ended, long granted) {
        LoggedHold first = ledger.holds().get(lock).get(0);
        LoggedWait next = ledger.waits().get(lock).get(0);
        List<LoggedHold> holds =
                List.of(
                        new LoggedHold(
                                first.claim(), 0, 1, first.granted(), ended, EndReason.RELEASED),
                        new LoggedHold(
                                next.claim(), 0, 2, granted, LoggedHold.NOT_ENDED, EndReason.NONE));
        List<LoggedWait> waits =
                List.of(
                        new LoggedWait(
                                next.claim(), 0, next.enqueued(), 1, granted, EndReason.GRANTED));
        Deferrals deferrals = ledger.deferrals();
        Findings findings = new Findings(13, "waits");
        QueueCheck.checkWakeUps(waits, holds, deferrals, findings);
        LockSetCheck.check(holds, waits, Set.of(), deferrals, findings);
        new SharedQueue(ledger.sharing(), deferrals, findings).check(lock, holds, waits);
        return findings.result().found();
    }
}
