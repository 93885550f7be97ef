package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.entity.PeerId;

import java.util.List;

/** Operations that let a node start an election before its timers fire. They may block. */
public interface ElectionControl {
    long term();

    List<PeerId> voters();

    /**
     * Whether this node leads, or follows a leader that it has heard from within the election
     * timeout.
     */
    boolean hasLeader();

    /**
     * Treats {@code leader} as timed out if this node follows it, and returns whether it did so.
     * The node grants pre-votes from then on, until it hears from a leader or votes.
     */
    boolean expireLeader(PeerId leader);

    /** Returns what is left of the election timeout; negative once it is over. Never blocks. */
    long timeoutLeftMillis();

    /** Starts a pre-vote, if this node is a follower whose election timeout is over. */
    void requestPreVotes();

    /**
     * Abandons the election in this term and starts a pre-vote, unless a winner is already known.
     */
    void abandonVote();
}
