package io.raftlock.server.raft.group;

import io.raftlock.server.raft.engine.EngineElections;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up an election that this node has won while it is far behind in applying its log, as after
 * a restart. It could serve only after the replay, which may outlast the clients' sessions. Owned
 * by the thread of its scheduler.
 *
 * <p>Staying out of the election would not do: the node may have the longest log, and so be the
 * only one that can win. It leads until a majority has that log.
 */
final class ReplayHandover {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayHandover.class);

    /** Fewer entries are applied in about the time that another election takes. */
    static final long MAX_BACKLOG = 500;

    private static final long CHECK_MILLIS = 100;
    private static final int MAX_CHECKS = 20;

    /** If the others are behind too, leadership comes back and stays. */
    private static final long HOLD_OFF_MILLIS = 60_000;

    private final EngineElections engine;
    private final EarlyElection.Scheduler scheduler;
    private boolean hasFollowed;
    private long checkedTerm;
    private long holdOffUntilMillis;

    ReplayHandover(EngineElections engine, EarlyElection.Scheduler scheduler) {
        this.engine = engine;
        this.scheduler = scheduler;
        holdOffUntilMillis = scheduler.nowMillis();
    }

    /** Another node leads. Until one has, all may have started together, and none is ahead. */
    void followed() {
        hasFollowed = true;
    }

    /** This node has won an election. May be called more than once for it. */
    void elected() {
        long term = engine.term();
        if (hasFollowed && term != checkedTerm && scheduler.nowMillis() >= holdOffUntilMillis) {
            checkedTerm = term;
            scheduler.schedule(() -> check(term, 1), CHECK_MILLIS);
        }
    }

    private void check(long term, int number) {
        long backlog = engine.unappliedEntries();
        if (backlog <= MAX_BACKLOG || engine.term() != term || engine.voters().size() == 1) {
            return;
        }
        if (engine.resignIfReplicated(term)) {
            holdOffUntilMillis = scheduler.nowMillis() + HOLD_OFF_MILLIS;
            LOG.info(
                    "This node hands leadership over, as it has {} entries left to apply", backlog);
        } else if (number < MAX_CHECKS) {
            scheduler.schedule(() -> check(term, number + 1), CHECK_MILLIS);
        }
    }
}
