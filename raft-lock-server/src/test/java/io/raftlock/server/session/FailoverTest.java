package io.raftlock.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.Snapshots;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Sessions and leases over minutes and many leaders, under a virtual clock. */
class FailoverTest {
    private static final long TTL_MILLIS = 10_000;

    /** By how much a failover may prolong a lease or session: a stamp, the grace period, ticks. */
    private static final long BOUND_MILLIS = 4_500;

    private final VirtualLeaders leaders = new VirtualLeaders();

    @Test
    void aLeaseEndsThoughLeadersChangeAllTheTime() {
        SessionId kept = leaders.open(TTL_MILLIS);
        leaders.lock(kept, 1, "k", 600_000);
        long leftBefore = 600_000;
        long led = 0;
        int changes = 0;
        while (leaders.machine.holdCount() == 1 && led < 700_000) {
            leaders.advance(100_000, () -> leaders.keepAlive(kept, new ArrayList<>()));
            led += 100_000;
            leaders.nobodyLeads(5_000);
            if (changes++ == 2) {
                leaders.restartAll();
            } else {
                leaders.nextLeader();
            }
            long left = leftMillis();
            assertThat(left).isLessThanOrEqualTo(Math.max(0, leftBefore - 100_000) + BOUND_MILLIS);
            leftBefore = left;
        }
        assertThat(leaders.machine.holdCount()).isZero();
        assertThat(led).isLessThanOrEqualTo(600_000 + changes * BOUND_MILLIS + 100_000);
        assertThat(leaders.isOpen(kept)).isTrue();
    }

    private long leftMillis() {
        return leaders.machine.snapshot().locks().stream()
                .mapToLong(lock -> lock.hold().deadlineMillis() - leaders.clockMillis())
                .findFirst()
                .orElse(0);
    }

    @Test
    void aDeadSessionEndsThoughLeadersChangeEveryHalfOfItsTtl() {
        leaders.advance(100);
        SessionId dead = leaders.open(TTL_MILLIS);
        leaders.lock(dead, 1, "k", 0);
        int changes = 0;
        while (leaders.isOpen(dead) && changes < 10) {
            leaders.advance(TTL_MILLIS / 2);
            leaders.nobodyLeads(2_000);
            leaders.nextLeader();
            changes++;
        }
        assertThat(changes).isLessThanOrEqualTo(4);
        assertThat(leaders.machine.holdCount()).isZero();
    }

    @Test
    void whatASilentSessionHasLeftNeverRisesByMoreThanTheBound() {
        leaders.advance(100);
        SessionId dead = leaders.open(30_000);
        leaders.advance(11_000); // Silent for over a third of its TTL.
        long livedMillis = 11_000;
        for (int change = 0; change < 30 && leaders.isOpen(dead); change++) {
            leaders.nobodyLeads(1_000);
            leaders.nextLeader();
            leaders.advance(5_000);
            livedMillis += 5_000;
        }
        assertThat(leaders.isOpen(dead)).isFalse();
        assertThat(livedMillis).isLessThan(30_000 + 5 * BOUND_MILLIS);
    }

    @Test
    void liveSessionsOutliveAnyNumberOfLeaders() {
        leaders.advance(100);
        List<SessionId> live = new ArrayList<>();
        for (int at = 0; at < 1_000; at++) {
            live.add(leaders.open(TTL_MILLIS));
            leaders.lock(live.get(at), 1, "lock-" + at, 0);
        }
        for (int change = 0; change < 10; change++) {
            int[] ticks = {change};
            leaders.advance(
                    4_000,
                    () -> { // Each session sends one every 3 s.
                        for (int at = ticks[0]++ % 60; at < live.size(); at += 60) {
                            leaders.keepAlive(live.get(at), new ArrayList<>());
                        }
                    });
            leaders.nobodyLeads(8_000);
            leaders.nextLeader();
        }
        assertThat(leaders.ended).isEmpty();
        assertThat(leaders.machine.holdCount()).isEqualTo(1_000);
    }

    @Test
    void everySessionHasItsWholeTimeWithANewLeader() {
        leaders.advance(100);
        SessionId session = leaders.open(TTL_MILLIS);
        leaders.advance(TTL_MILLIS / 4);
        leaders.nobodyLeads(60_000);
        leaders.nextLeader();
        leaders.advance(TTL_MILLIS - 100);
        assertThat(leaders.isOpen(session)).isTrue();
        leaders.advance(200);
        assertThat(leaders.isOpen(session)).isFalse();
    }

    @Test
    void aSessionThatWasSilentHasItsWholeTimeAgainOnceItIsConfirmed() {
        leaders.advance(100);
        SessionId session = leaders.open(TTL_MILLIS);
        leaders.advance(TTL_MILLIS / 2);
        List<String> answers = new ArrayList<>();
        leaders.keepAlive(session, answers);
        leaders.advance(100);
        assertThat(answers).containsExactly("alive");
        leaders.nextLeader();
        leaders.advance(TTL_MILLIS - 100);
        assertThat(leaders.isOpen(session)).isTrue();
    }

    @Test
    void aSessionWithACheckpointIsNotConfirmedBeforeTheLogResetsItsTtl() {
        leaders.advance(100);
        SessionId session = leaders.open(TTL_MILLIS);
        leaders.advance(TTL_MILLIS / 2);
        List<String> answers = new ArrayList<>();
        leaders.keepAlive(session, answers);
        leaders.keepAlive(session, answers);
        leaders.loseMajority();
        leaders.advance(1_000);
        assertThat(answers).doesNotContain("alive");
        // The next leader does not know of that keep-alive, and the client does not rely on it.
        leaders.nextLeader();
        leaders.advance(TTL_MILLIS / 2 + BOUND_MILLIS);
        assertThat(leaders.isOpen(session)).isFalse();
    }

    @Test
    void aSilentSessionOfTheLeaderBeforeHasAGraceToComeBack() {
        leaders.advance(100);
        SessionId session = leaders.open(TTL_MILLIS);
        leaders.advance(TTL_MILLIS - 200);
        leaders.nobodyLeads(2_000);
        leaders.nextLeader();
        leaders.advance(2_000);
        assertThat(leaders.isOpen(session)).isTrue();
        List<String> answers = new ArrayList<>();
        leaders.keepAlive(session, answers);
        leaders.advance(100);
        assertThat(answers).containsExactly("alive");
        leaders.advance(TTL_MILLIS - 500);
        assertThat(leaders.isOpen(session)).isTrue();
    }

    @Test
    void aLeaderWithoutAMajorityEndsNobodyEvenLater() {
        leaders.advance(100);
        SessionId live = leaders.open(TTL_MILLIS);
        SessionId dead = leaders.open(TTL_MILLIS);
        leaders.loseMajority();
        leaders.advance(5 * TTL_MILLIS, () -> leaders.keepAlive(live, new ArrayList<>()));
        assertThat(leaders.ended).isEmpty();
        leaders.findMajority();
        leaders.advance(1_000, () -> leaders.keepAlive(live, new ArrayList<>()));
        assertThat(leaders.ended).containsExactly(dead);
    }

    @Test
    void withoutALeaderNoTimePassesForSessionsAndLeases() {
        leaders.advance(100);
        SessionId session = leaders.open(TTL_MILLIS);
        leaders.lock(session, 1, "k", 20_000);
        long clock = leaders.clockMillis();
        leaders.nobodyLeads(10 * TTL_MILLIS);
        leaders.nextLeader();
        assertThat(leaders.clockMillis()).isLessThanOrEqualTo(clock);
        leaders.advance(TTL_MILLIS - 100);
        assertThat(leaders.ended).isEmpty();
        assertThat(leaders.machine.holdCount()).isEqualTo(1);
    }

    @Test
    void aPausedLeaderEndsNobodyWhoseKeepAliveWaitedMeanwhile() {
        leaders.advance(100);
        SessionId live = leaders.open(TTL_MILLIS);
        leaders.advance(5_000, () -> leaders.keepAlive(live, new ArrayList<>()));
        leaders.pause(3 * TTL_MILLIS);
        leaders.advance(50);
        leaders.advance(2_000, () -> leaders.keepAlive(live, new ArrayList<>()));
        assertThat(leaders.ended).isEmpty();
    }

    @Test
    void aLeaderRaisesAnOldFormatWhateverTheMembersHoldAndGoesOnWhenAllAgree() {
        leaders.machine = new LockStateMachine(Snapshot.empty(Snapshot.NESTING_FORMAT));
        leaders.formatOfAll = Snapshot.NESTING_FORMAT;
        leaders.advance(100);
        assertThat(leaders.proposed).containsExactly(new Command.RaiseFormat(8));
        leaders.formatOfAll = Formats.NEWEST;
        leaders.advance(1_000);
        leaders.nextLeader();
        leaders.formatOfAll = 8; // A member was downgraded: the format is never lowered.
        leaders.advance(1_000);
        assertThat(leaders.machine.format()).isEqualTo(Formats.NEWEST);
    }

    @Test
    void aNewClusterWaitsOnlyBrieflyForAMemberWhoseFormatIsUnknown() {
        leaders.formatOfAll = 0;
        leaders.advance(1_500);
        assertThat(leaders.proposed).isEmpty();
        leaders.advance(1_500);
        assertThat(leaders.proposed).containsExactly(new Command.RaiseFormat(8));
    }

    @Test
    void theAgeOfAHoldInAnIdleClusterSurvivesAFailover() {
        leaders.advance(1_000);
        SessionId session = leaders.open(TTL_MILLIS);
        leaders.lock(session, 1, "k", 0);
        long sinceMillis = leaders.clockMillis();
        leaders.advance(80_000, () -> leaders.keepAlive(session, new ArrayList<>()));
        long changedIndex = leaders.machine.changedIndex();

        leaders.nextLeader();
        assertThat(leaders.clockMillis() - sinceMillis).isBetween(78_900L, 81_000L);

        leaders.advance(5_000, () -> leaders.keepAlive(session, new ArrayList<>()));
        assertThat(leaders.machine.changedIndex())
                .isEqualTo(changedIndex)
                .isLessThan(leaders.machine.appliedIndex());
    }

    @Test
    void theOutcomeOfALeaseIsTheSameForAllLeaders() {
        leaders.advance(12_345);
        SessionId session = leaders.open(TTL_MILLIS);
        Outcome.Granted granted = (Outcome.Granted) leaders.lock(session, 1, "k", 30_000);
        leaders.nobodyLeads(3_600_000); // Wall clocks do not matter.
        leaders.nextLeader();
        assertThat(granted.deadlineMillis() - leaders.clockMillis()).isBetween(30_000L, 31_000L);
    }

    /** Nobody sends anything meanwhile, so only the leader's stamps move the cluster clock. */
    @Test
    void theGracePeriodOfARestoredClusterEndsByItself() {
        leaders.machine =
                new LockStateMachine(
                        Snapshots.of(
                                0,
                                0,
                                1L << 55,
                                10_000,
                                Snapshot.MEMBERSHIP_FORMAT,
                                Membership.UNKNOWN,
                                List.of(),
                                List.of()));
        leaders.nextLeader();
        leaders.advance(8_000);
        assertThat(leaders.machine.hasDeadlines()).isTrue();
        leaders.nextLeader();
        leaders.advance(4_500);
        assertThat(leaders.machine.hasDeadlines()).isFalse();
        int stamps = leaders.proposed.size();
        leaders.advance(5_000);
        assertThat(leaders.proposed).hasSize(stamps);
        assertThat(leaders.open(TTL_MILLIS).value()).isGreaterThan(1L << 55);
    }
}
