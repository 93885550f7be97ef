package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.server.raft.engine.ElectionControl;

import java.util.List;

/**
 * Starts a pre-vote as soon as the election timeout is over; the engine itself checks the timeout
 * only periodically. Owned by the thread of its scheduler.
 *
 * <p>All followers time out at nearly the same moment. To avoid split votes, they take turns in the
 * order of their addresses. The turns repeat for a third of the timeout, because a voter that got a
 * later heartbeat still denies pre-votes. After that, retries are left to the engine.
 */
final class ElectionTimer {
    /**
     * The number of turns that fit in an election timeout. A turn must outlast a round trip, so its
     * length scales with the timeout.
     */
    private static final int TURNS_PER_TIMEOUT = 50;

    private final PeerId self;
    private final ElectionControl engine;
    private final long timeoutMillis;
    private final EarlyElection.Scheduler scheduler;

    ElectionTimer(
            PeerId self,
            ElectionControl engine,
            long timeoutMillis,
            EarlyElection.Scheduler scheduler) {
        this.self = self;
        this.engine = engine;
        this.timeoutMillis = timeoutMillis;
        this.scheduler = scheduler;
    }

    void start() {
        scheduler.schedule(this::check, 0);
    }

    private void check() {
        long remainingMillis = engine.timeoutLeftMillis();
        if (remainingMillis > 0) {
            // Wait at most one normal timeout: ElectionBackoff may have extended the current
            // timeout, and a heartbeat would cancel that extension.
            scheduler.schedule(this::check, Math.min(remainingMillis, timeoutMillis));
        } else if (-remainingMillis > timeoutMillis / 3 || !scheduleTurn(-remainingMillis)) {
            scheduler.schedule(this::check, timeoutMillis);
        }
    }

    /** Schedules this node's next turn, or returns false if it is not a voter. */
    private boolean scheduleTurn(long overdueMillis) {
        List<String> voters = engine.voters().stream().map(PeerId::toString).sorted().toList();
        int rank = voters.indexOf(self.toString());
        if (rank < 0) {
            return false;
        }
        long turnMillis = timeoutMillis / TURNS_PER_TIMEOUT;
        long roundMillis = voters.size() * turnMillis;
        long offsetMillis = rank * turnMillis + turnMillis / 2;
        scheduler.schedule(
                this::takeTurn,
                roundMillis - Math.floorMod(overdueMillis - offsetMillis, roundMillis));
        return true;
    }

    private void takeTurn() {
        try {
            engine.requestPreVotes();
        } finally {
            check();
        }
    }
}
