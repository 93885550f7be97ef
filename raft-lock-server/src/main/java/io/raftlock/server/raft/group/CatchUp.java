package io.raftlock.server.raft.group;

import io.raftlock.server.log.LogListener;
import io.raftlock.server.raft.engine.EnginePositions;
import io.raftlock.server.raft.transport.ReplicationTrace;

import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Tells whether this node has caught up with its cluster since it started: it has led, or has
 * applied its own log and all that the leader had committed when it first heard from one.
 * Thread-safe; never blocks.
 */
final class CatchUp implements LogListener {
    private volatile boolean hasLed;
    private volatile BooleanSupplier hasReachedLeader = () -> false;

    /** Must be called when the engine has read its log. */
    void start(EnginePositions log, ReplicationTrace leaderRequests) {
        // A leader that has just restarted does not know yet how much of the log is committed.
        long lastIndexAtStart = log.appended();
        hasReachedLeader =
                () -> {
                    OptionalLong committed = leaderRequests.firstCommitIndex();
                    long applied = log.applied();
                    return committed.isPresent()
                            && applied >= committed.getAsLong()
                            // The leader may have truncated the log.
                            && applied >= Math.min(lastIndexAtStart, log.appended());
                };
    }

    @Override
    public void leaderReady() {
        hasLed = true;
    }

    boolean isComplete() {
        return hasLed || hasReachedLeader.getAsBoolean();
    }
}
