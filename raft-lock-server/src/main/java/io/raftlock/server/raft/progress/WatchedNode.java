package io.raftlock.server.raft.progress;

import com.alipay.sofa.jraft.util.Endpoint;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/** The node as seen by its {@link ProgressWatch}. No method may block or wait for a lock. */
public interface WatchedNode {
    Sample sample();

    long electionTimeoutMillis();

    /** Returns the leader that the engine has last announced, or empty. */
    String leaderId();

    /** Returns the Raft addresses of all voters, by id. */
    Map<String, Endpoint> voters();

    /** Returns an executor for each thread that a leader needs in order to serve clients. */
    List<Executor> servingThreads();

    /**
     * Returns why this node, as leader, would refuse new locks even when it is not stalled, or an
     * empty string if there is no such reason.
     */
    String refusal();

    /** Starts a leadership transfer. */
    void transferTo(String voterId);

    /**
     * Sets whether this node is withdrawn. A withdrawn node sends nothing that would keep the
     * others from electing a leader, and does not run for election. It still votes and follows.
     */
    void setWithdrawn(boolean isWithdrawn);
}
