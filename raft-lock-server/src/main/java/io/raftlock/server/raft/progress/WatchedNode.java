package io.raftlock.server.raft.progress;

import com.alipay.sofa.jraft.entity.PeerId;

import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Executor;

/** The node as seen by its {@link ProgressWatch}. No method may block or wait for a lock. */
public interface WatchedNode extends HandoverRule.Actions {
    Sample sample();

    long electionTimeoutMillis();

    /** Returns the leader that the engine has last announced, or empty. */
    String leaderId();

    /** Returns all voters, by id. */
    SortedMap<String, PeerId> voters();

    /** Returns the ids of the members whose configured client address is not the cluster's. */
    List<String> misaddressed();

    boolean isLowOnDisk();

    /** Returns an executor for each thread that a leader needs in order to serve clients. */
    List<Executor> servingThreads();

    /**
     * Returns why this node, as leader, would refuse new locks even when it is not stalled, or an
     * empty string if there is no such reason.
     */
    String refusal();
}
