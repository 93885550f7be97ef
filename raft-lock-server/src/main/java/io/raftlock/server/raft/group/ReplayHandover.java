package io.raftlock.server.raft.group;

import io.raftlock.server.raft.engine.EngineElections;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands over leadership if this node wins an election while far behind in applying its log, as
 * after a restart. The node could serve clients only after replaying the log, which may outlast the
 * clients' sessions. Owned by the thread of its scheduler.
 *
 * <p>Staying out of the election would not work: the node may have the longest log, and so be the
 * only one that can win. The node therefore leads until it has replicated that log to a majority.
 */
final class ReplayHandover {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayHandover.class);

    /** A backlog of this size takes about as long to apply as another election would take. */
    static final long MAX_BACKLOG = 500;

    private static final long CHECK_MILLIS = 100;
    private static final int MAX_CHECKS = 20;

    /**
     * The minimum interval between handovers. If the others are behind too, leadership returns to
     * this node and stays.
     */
    private static final long MIN_HANDOVER_INTERVAL_MILLIS = 60_000;

    private final EngineElections engine;
    private final EarlyElection.Scheduler scheduler;
    private boolean hasFollowedLeader;
    private long checkedTerm;
    private long earliestHandoverMillis;

    ReplayHandover(EngineElections engine, EarlyElection.Scheduler scheduler) {
        this.engine = engine;
        this.scheduler = scheduler;
        earliestHandoverMillis = scheduler.nowMillis();
    }

    /**
     * Called when this node follows a leader. A node that has not followed a leader since it
     * started does not hand over leadership, because all nodes may have started together and be
     * equally far behind.
     */
    void onFollowingLeader() {
        hasFollowedLeader = true;
    }

    /** Called when this node wins an election, possibly more than once per term. */
    void onElected() {
        long term = engine.term();
        if (hasFollowedLeader
                && term != checkedTerm
                && scheduler.nowMillis() >= earliestHandoverMillis) {
            checkedTerm = term;
            scheduler.schedule(() -> check(term, 1), CHECK_MILLIS);
        }
    }

    private void check(long term, int attempt) {
        long backlog = engine.unappliedEntries();
        if (backlog <= MAX_BACKLOG || engine.term() != term || engine.voters().size() == 1) {
            return;
        }
        if (engine.resignIfReplicated(term)) {
            earliestHandoverMillis = scheduler.nowMillis() + MIN_HANDOVER_INTERVAL_MILLIS;
            LOG.info(
                    "This node hands leadership over, as it has {} entries left to apply", backlog);
        } else if (attempt < MAX_CHECKS) {
            scheduler.schedule(() -> check(term, attempt + 1), CHECK_MILLIS);
        }
    }
}
