package io.raftlock.chaos.checker;

import static io.raftlock.chaos.checker.Claims.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.ledger.Deferrals;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.LogFixture;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.LoggedWait;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Who may pass a waiting set (invariants 13 and 19). Claims are numbered by their position. */
class SetPassesTest {
    private static final long OPEN = LoggedHold.NOT_ENDED;

    private final List<LoggedHold> holds = new ArrayList<>();
    private final List<LoggedWait> waits = new ArrayList<>();

    private Claim hold(long session, long from, long until, String... names) {
        return hold(claim(session, from, names), from, until);
    }

    private Claim hold(Claim claim, long from, long until) {
        holds.add(new LoggedHold(claim, 0, from, from, until, EndReason.RELEASED));
        return claim;
    }

    private Claim await(long session, long from, long granted, String... names) {
        Claim claim = claim(session, from, names);
        EndReason how = granted == OPEN ? EndReason.NONE : EndReason.GRANTED;
        waits.add(new LoggedWait(claim, 0, from, 1, granted, how));
        return granted == OPEN ? claim : hold(claim, granted, OPEN);
    }

    private Set<Claim> passes() {
        return SetPasses.of(holds, waits, claim -> OPEN, 0);
    }

    private long findings() {
        Findings findings = new Findings(19, "waits");
        LockSetCheck.check(holds, waits, passes(), new Deferrals(), findings);
        QueueCheck.checkOrder(
                waits.stream().filter(wait -> wait.locks().contains("a")).toList(),
                passes(),
                findings);
        return findings.result().found();
    }

    @Test
    void aHolderPassesTheSetThatWaitsForIt() {
        hold(1, 1, OPEN, "b");
        await(2, 2, OPEN, "a", "b");
        Claim passing = hold(1, 3, OPEN, "a");
        assertThat(passes()).containsExactly(passing);
        assertThat(findings()).isZero();
    }

    @Test
    void aClaimMayBeQueuedAndPassAtOnePosition() {
        hold(1, 1, 5, "b");
        waits.add(new LoggedWait(claim(2, 2, "a", "b"), 0, 2, 1, 5, EndReason.CANCELLED));
        Claim passing = claim(1, 3, "a");
        waits.add(new LoggedWait(passing, 0, 3, 2, 3, EndReason.GRANTED));
        hold(passing, 3, 4);
        assertThat(findings()).isZero();
    }

    @Test
    void nobodyPassesUnderAnOlderFormatOrWithADetachedHold() {
        Claim detached = hold(1, 1, OPEN, "b");
        await(2, 2, OPEN, "a", "b");
        hold(1, 4, OPEN, "a");
        assertThat(SetPasses.of(holds, waits, claim -> OPEN, 5)).isEmpty();
        assertThat(SetPasses.of(holds, waits, claim -> claim.equals(detached) ? 3 : OPEN, 0))
                .isEmpty();
    }

    @Test
    void aHoldThatTheSetDoesNotWaitForGivesNoRight() {
        hold(1, 1, OPEN, "b");
        hold(3, 2, OPEN, "c");
        await(2, 3, OPEN, "a", "b");
        hold(3, 4, OPEN, "a");
        assertThat(findings()).isEqualTo(1);
    }

    @Test
    void aHoldThatHasEndedGivesNoRight() {
        hold(1, 1, 4, "b");
        hold(3, 2, OPEN, "c");
        await(2, 3, OPEN, "a", "b", "c");
        hold(1, 5, OPEN, "a");
        assertThat(findings()).isEqualTo(1);
    }

    @Test
    void aWaiterPassesOnceTheSetWaitsForItThroughAnother() {
        hold(1, 1, OPEN, "b");
        hold(3, 2, OPEN, "c");
        await(2, 3, OPEN, "a", "b");
        Claim passing = await(3, 4, 5, "a");
        assertThat(findings()).isEqualTo(1);
        await(1, 5, OPEN, "c");
        assertThat(passes()).containsExactly(passing);
        assertThat(findings()).isZero();
    }

    @Test
    void aWaitThatIsOlderThanAnotherOwnersHoldDoesNotKeepIt() {
        hold(3, 1, OPEN, "c");
        await(1, 2, OPEN, "c");
        hold(1, 3, OPEN, "b");
        await(2, 4, OPEN, "a", "b");
        hold(3, 5, OPEN, "a");
        assertThat(findings()).isEqualTo(1);
    }

    @Test
    void eachOfTheSetsAheadMustWaitForTheClaim() {
        hold(1, 1, OPEN, "b");
        hold(4, 2, OPEN, "d");
        await(2, 3, OPEN, "a", "b");
        await(3, 4, OPEN, "c", "d");
        hold(1, 5, OPEN, "a", "c");
        assertThat(passes()).isEmpty();
        assertThat(findings()).isEqualTo(2);
    }

    @Test
    void onlyASetCanBePassed() {
        hold(1, 1, OPEN, "a");
        await(2, 2, OPEN, "a");
        hold(1, 3, OPEN, "a");
        assertThat(passes()).isEmpty();
    }

    @Test
    void theChecksAcceptThePassesOfTheStateMachine() {
        RunFixture run = new RunFixture();
        LogFixture log = run.log();
        log.append(new Command.RaiseFormat(Snapshot.LIFETIMES_FORMAT));
        log.acquire(run.session("A"), "b", 1, true);
        log.acquire(run.session("C"), "c", 2, true);
        log.acquireSet(run.session("B"), 3, true, "a", "b");
        log.acquire(run.session("C"), "a", 4, true);
        log.acquire(run.session("A"), "c", 5, true);

        Evidence evidence = run.evidence();
        assertThat(SetPasses.of(evidence.ledger()))
                .containsExactly(evidence.ledger().holdsOf(4).get(0).claim());
        assertThat(new QueueCheck().check(evidence)).isEmpty();
        assertThat(new LockSetCheck().check(evidence)).isEmpty();
    }
}
