package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.alipay.sofa.jraft.util.Utils;

import io.raftlock.server.raft.storage.VoteStorage;

/**
 * Extends election timeouts to allow for slow disks. The candidate saves its vote, and then each
 * voter saves the term and its vote, and the engine expects all these writes to finish within one
 * fixed timeout. This class excludes the node's own saves from the timeout, and doubles the timeout
 * with each term that commits nothing. Guarded by the engine's write lock.
 */
public final class ElectionBackoff implements VoteStorage.Listener {
    public static final int MAX_TIMEOUT_MILLIS = 60_000;

    private static final int MAX_DOUBLINGS = 5;

    /**
     * The time allowed for a voter's disk, as a multiple of this node's own save time. A voter,
     * assumed to have an equally fast disk, needs two saves; the third is a margin.
     */
    private static final int SAVES_PER_VOTER = 3;

    /**
     * The cap on the time allowed for voters' disks. Without it, one stalled write would cause a
     * long wait after a split vote.
     */
    private static final long MAX_ALLOWANCE_MILLIS = 5_000;

    private final Node node;
    private long lastTerm;
    private long lastCommitIndex = -1;
    private int failedTerms;
    private long saveStartMillis;

    ElectionBackoff(Node node) {
        this.node = node;
    }

    @Override
    public void saving(long term) {
        if (term != lastTerm) {
            long commitIndex = EnginePositions.committed(node);
            failedTerms =
                    commitIndex == lastCommitIndex ? Math.min(failedTerms + 1, MAX_DOUBLINGS) : 0;
            lastCommitIndex = commitIndex;
            lastTerm = term;
        }
        saveStartMillis = Utils.monotonicMs();
        // Keep the timer from firing during the save.
        voteTimer().reset(MAX_TIMEOUT_MILLIS);
    }

    @Override
    public void saved() {
        long nowMillis = Utils.monotonicMs();
        long baseMillis = node.getOptions().getElectionTimeoutMs();
        long timeoutMillis = baseMillis << failedTerms;
        long allowanceMillis =
                Math.min(MAX_ALLOWANCE_MILLIS, SAVES_PER_VOTER * (nowMillis - saveStartMillis));
        voteTimer().reset((int) Math.min(MAX_TIMEOUT_MILLIS, timeoutMillis + allowanceMillis));
        // After voting for another candidate, this node must wait for the extended timeout before
        // starting its own election. The engine measures the base timeout from this timestamp, so
        // move it forward by the difference. The winner's first heartbeat overwrites it.
        PrivateMember.LAST_LEADER_TIMESTAMP.set(node, nowMillis + timeoutMillis - baseMillis);
    }

    private RepeatedTimer voteTimer() {
        return (RepeatedTimer) PrivateMember.VOTE_TIMER.get(node);
    }
}
