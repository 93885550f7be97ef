package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.server.raft.engine.ElectionControl;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a leader whose process has ended, without waiting for the election timeout. Owned by the
 * thread of its scheduler.
 *
 * <p>The surviving nodes notice the crash at nearly the same moment. Each is willing to grant
 * pre-votes immediately, but they take turns requesting pre-votes, in the order of their addresses,
 * which avoids most split votes. A request can arrive before the other nodes have noticed the
 * crash, so it is repeated at growing intervals. After an election timeout the engine's own timers
 * take over.
 */
final class EarlyElection {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyElection.class);

    /**
     * The interval between the first requests of two survivors: about as long as a pre-vote takes.
     */
    static final long STAGGER_MILLIS = 15;

    private static final long FIRST_RETRY_MILLIS = 20;

    /**
     * An election without a winner after this long counts as a split vote. The timeout doubles with
     * each election, to allow for slow disks.
     */
    static final long VOTE_TIMEOUT_MILLIS = 300;

    /**
     * The number of {@link #onSuspectedCrash} calls in one term after which the leader is assumed
     * to be alive behind a firewall. A limit of one would be too low: a crashed leader's last
     * request may be read after the first report. That request restarts the election timeout, so
     * another report is needed.
     */
    static final int MAX_CRASH_REPORTS = 3;

    /**
     * How long crash reports beyond {@link #MAX_CRASH_REPORTS} in one term are ignored, measured
     * from the start of the latest campaign.
     */
    static final long HOLD_OFF_MILLIS = 10_000;

    private final PeerId self;
    private final ElectionControl engine;
    private final long timeoutMillis;
    private final Scheduler scheduler;
    private @Nullable Campaign latestCampaign;
    private int crashReports;

    /** Runs delayed tasks on a single thread, and provides a monotonic clock. */
    interface Scheduler {
        long nowMillis();

        void schedule(Runnable task, long delayMillis);
    }

    /**
     * Creates the early election logic for a node.
     *
     * @param timeoutMillis the election timeout
     */
    EarlyElection(PeerId self, ElectionControl engine, long timeoutMillis, Scheduler scheduler) {
        this.self = self;
        this.engine = engine;
        this.timeoutMillis = timeoutMillis;
        this.scheduler = scheduler;
    }

    /** Called when a current or former leader appears to have crashed. */
    void onSuspectedCrash(PeerId suspectedLeader) {
        long term = engine.term();
        boolean isRepeated =
                latestCampaign != null
                        && latestCampaign.firstTerm == term
                        && scheduler.nowMillis() - latestCampaign.startMillis < HOLD_OFF_MILLIS;
        crashReports = isRepeated ? crashReports + 1 : 1;
        if (crashReports > MAX_CRASH_REPORTS || !engine.expireLeader(suspectedLeader)) {
            return;
        }
        LOG.info(
                "The leader at {} has closed its connections and refuses new ones",
                suspectedLeader.getEndpoint());
        int rank =
                engine.voters().stream()
                        .filter(voter -> !voter.equals(suspectedLeader))
                        .map(PeerId::toString)
                        .sorted()
                        .toList()
                        .indexOf(self.toString());
        latestCampaign = new Campaign(term, rank * STAGGER_MILLIS);
        if (rank >= 0) {
            scheduler.schedule(latestCampaign, latestCampaign.staggerMillis);
        }
    }

    /** The attempts to replace one leader. */
    private final class Campaign implements Runnable {
        private final long firstTerm;
        private final long staggerMillis;
        private final long startMillis = scheduler.nowMillis();
        private long term;
        private long retryMillis = FIRST_RETRY_MILLIS;
        private long voteTimeoutMillis = VOTE_TIMEOUT_MILLIS;
        private boolean isElectionInProgress;

        Campaign(long term, long staggerMillis) {
            this.firstTerm = term;
            this.term = term;
            this.staggerMillis = staggerMillis;
        }

        @Override
        public void run() {
            if (latestCampaign != this || scheduler.nowMillis() - startMillis >= timeoutMillis) {
                return;
            }
            long currentTerm = engine.term();
            if (currentTerm != term) {
                // An election is under way, which another pre-vote would disturb.
                term = currentTerm;
                isElectionInProgress = true;
                scheduler.schedule(this, voteTimeoutMillis + staggerMillis);
                voteTimeoutMillis *= 2;
                return;
            }
            if (!engine.hasLeader()) {
                runForElection();
            }
            // Keep checking even if there is a leader: a slow survivor may still start a higher
            // term, which deposes that leader, and then fail to win the election.
            scheduler.schedule(this, retryMillis);
            retryMillis += retryMillis / 2;
        }

        private void runForElection() {
            if (isElectionInProgress) {
                isElectionInProgress = false;
                engine.abandonVote();
            } else {
                engine.requestPreVotes();
            }
        }
    }
}
