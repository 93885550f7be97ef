package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.entity.PeerId;

import java.util.List;

/** The steps by which a node holds an election before its timers would. All of them may block. */
public interface ElectionControl {
    long term();

    List<PeerId> voters();

    /** Whether this node leads, or follows a leader whose election timeout is not over. */
    boolean hasLeader();

    /**
     * Ends the election timeout if this node follows that leader, and returns whether it does. The
     * node grants pre-votes from then on, until it hears from a leader or votes.
     */
    boolean expireLeader(PeerId leader);

    /** Starts a pre-vote, if this node is a follower whose election timeout is over. */
    void requestPreVotes();

    /**
     * Stops waiting for the outcome of this term's vote and starts a pre-vote, unless it is known.
     */
    void abandonVote();
}
