package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.server.raft.engine.ElectionControl;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

class EarlyElectionTest {
    private static final long TIMEOUT_MILLIS = 800;
    private static final PeerId LEADER = new PeerId("10.0.0.1", 1);
    private static final PeerId FIRST = new PeerId("10.0.0.2", 1);
    private static final PeerId SECOND = new PeerId("10.0.0.3", 1);

    private final Clock clock = new Clock();
    private final Engine engine = new Engine();

    @Test
    void theFirstSurvivorAsksAtOnceAndAgainUntilTheElectionTimeout() {
        at(FIRST).onSuspectedCrash(LEADER);
        clock.advance(60_000);

        assertThat(engine.preVotes).containsExactly(0L, 20L, 50L, 95L, 162L, 262L, 412L, 637L);
    }

    @Test
    void theSecondSurvivorGrantsAtOnceAndAsksLater() {
        at(SECOND).onSuspectedCrash(LEADER);
        assertThat(engine.hasLeader).isFalse();

        clock.advance(EarlyElection.STAGGER_MILLIS);
        assertThat(engine.preVotes).containsExactly(EarlyElection.STAGGER_MILLIS);
    }

    @Test
    void aNodeThatIsNoVoterOnlyGrants() {
        at(new PeerId("10.0.0.4", 1)).onSuspectedCrash(LEADER);
        clock.advance(TIMEOUT_MILLIS);

        assertThat(engine.hasLeader).isFalse();
        assertThat(engine.preVotes).isEmpty();
    }

    @Test
    void theEndOfANodeThatNoLongerLeadsStartsNothing() {
        at(FIRST).onSuspectedCrash(SECOND);
        clock.advance(TIMEOUT_MILLIS);

        assertThat(engine.hasLeader).isTrue();
        assertThat(engine.preVotes).isEmpty();
    }

    @Test
    void aVoteIsLeftAloneUntilItCountsAsSplit() {
        at(FIRST).onSuspectedCrash(LEADER);
        clock.advance(1);
        engine.term++;

        clock.advance(EarlyElection.VOTE_TIMEOUT_MILLIS);
        assertThat(engine.preVotes).hasSize(1);
        assertThat(engine.abandonedVotes).isZero();

        clock.advance(20);
        assertThat(engine.abandonedVotes).isOne();
    }

    @Test
    void aVoteWithAWinnerIsNotAbandoned() {
        at(FIRST).onSuspectedCrash(LEADER);
        engine.term++;
        clock.advance(1);
        engine.hasLeader = true;
        clock.advance(TIMEOUT_MILLIS);

        assertThat(engine.abandonedVotes).isZero();
    }

    @Test
    void aSuccessorThatIsDeposedWithoutAWinnerIsReplacedToo() {
        new EarlyElection(FIRST, engine, 10 * TIMEOUT_MILLIS, clock).onSuspectedCrash(LEADER);
        engine.term++;
        engine.hasLeader = true;
        clock.advance(1);

        engine.term++;
        engine.hasLeader = false;
        clock.advance(10 * EarlyElection.VOTE_TIMEOUT_MILLIS);

        assertThat(engine.abandonedVotes).isOne();
    }

    @Test
    void anAlarmThatTheLeadersLastRequestCancelledCanBeRaisedAgain() {
        EarlyElection election = at(FIRST);
        election.onSuspectedCrash(LEADER);
        engine.hasLeader = true;
        clock.advance(1);
        assertThat(engine.preVotes).isEmpty();

        election.onSuspectedCrash(LEADER);
        clock.advance(1);
        assertThat(engine.preVotes).hasSize(1);
    }

    @Test
    void afterSeveralFalseAlarmsFurtherOnesAreIgnoredForAWhile() {
        EarlyElection election = at(FIRST);
        for (int alarm = 0; alarm < EarlyElection.MAX_CRASH_REPORTS; alarm++) {
            election.onSuspectedCrash(LEADER);
            engine.hasLeader = true;
        }

        election.onSuspectedCrash(LEADER);
        clock.advance(EarlyElection.HOLD_OFF_MILLIS);
        assertThat(engine.hasLeader).isTrue();

        election.onSuspectedCrash(LEADER);
        assertThat(engine.hasLeader).isFalse();
    }

    @Test
    void afterASilentTimeoutANodeAsksInItsOwnTurnsForAThirdOfTheTimeout() {
        new ElectionTimer(FIRST, engine, TIMEOUT_MILLIS, clock).start();
        clock.advance(200);
        engine.heardMillis = 200;

        clock.advance(60_000);

        assertThat(engine.preVotes)
                .containsExactly(1024L, 1072L, 1120L, 1168L, 1216L, 1264L, 1312L);
    }

    @Test
    void theTimerStartsOverWithEachLeader() {
        new ElectionTimer(SECOND, engine, TIMEOUT_MILLIS, clock).start();
        clock.advance(10_000);
        engine.preVotes.clear();
        engine.heardMillis = 10_000;

        clock.advance(850);

        assertThat(engine.preVotes).containsExactly(10_840L);
    }

    @Test
    void theTimerOfANodeThatIsNoVoterStartsNothing() {
        new ElectionTimer(new PeerId("10.0.0.4", 1), engine, TIMEOUT_MILLIS, clock).start();

        clock.advance(60_000);

        assertThat(engine.preVotes).isEmpty();
    }

    private EarlyElection at(PeerId self) {
        return new EarlyElection(self, engine, TIMEOUT_MILLIS, clock);
    }

    private final class Engine implements ElectionControl {
        final List<Long> preVotes = new ArrayList<>();
        int abandonedVotes;
        long term = 1;
        boolean hasLeader = true;
        long heardMillis;

        @Override
        public long timeoutLeftMillis() {
            return heardMillis + TIMEOUT_MILLIS - clock.nowMillis;
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public List<PeerId> voters() {
            return List.of(SECOND, LEADER, FIRST);
        }

        @Override
        public boolean hasLeader() {
            return hasLeader;
        }

        @Override
        public boolean expireLeader(PeerId leader) {
            hasLeader &= !leader.equals(LEADER);
            return leader.equals(LEADER);
        }

        @Override
        public void requestPreVotes() {
            preVotes.add(clock.nowMillis);
        }

        @Override
        public void abandonVote() {
            abandonedVotes++;
        }
    }

    private static final class Clock implements EarlyElection.Scheduler {
        private record Due(long millis, Runnable task) {}

        private final Queue<Due> tasks = new PriorityQueue<>(Comparator.comparingLong(Due::millis));
        private long nowMillis;

        @Override
        public long nowMillis() {
            return nowMillis;
        }

        @Override
        public void schedule(Runnable task, long delayMillis) {
            tasks.add(new Due(nowMillis + delayMillis, task));
        }

        void advance(long millis) {
            long end = nowMillis + millis;
            while (!tasks.isEmpty() && tasks.element().millis() <= end) {
                Due due = tasks.remove();
                nowMillis = due.millis();
                due.task().run();
            }
            nowMillis = end;
        }
    }
}
