package io.raftlock.chaos.fault;

import java.util.function.Supplier;

/**
 * Keeps a node down until the others have truncated the log that it needs, so that it must install
 * a snapshot. Owned by the driver's thread.
 */
final class SnapshotFault implements ActiveFault {
    /**
     * Part of the duration for which the node is down. The rest is for the installation of the
     * snapshot.
     */
    private static final double DOWN_SHARE = 0.45;

    /** How long the fault may outlast its plan, because a node starts slowly on a busy machine. */
    private static final long MOST_LATE_NANOS = 10_000_000_000L;

    /** Between two reads of the node's log. */
    private static final long POLL_NANOS = 500_000_000L;

    private final String node;
    private final NodeFacts facts;
    private final long downNanos;
    private final long holdNanos;
    private final long appliedBefore;
    private final ActiveFault killed;
    private long beganNanos;
    private long polledNanos;
    private boolean isBack;
    private boolean isDone;

    /**
     * @param kill kills the node until the returned fault ends
     */
    SnapshotFault(String node, NodeFacts facts, int holdMillis, Supplier<ActiveFault> kill) {
        this.node = node;
        this.facts = facts;
        holdNanos = holdMillis * 1_000_000L;
        downNanos = (long) (holdNanos * DOWN_SHARE);
        appliedBefore = facts.appliedIndex(node);
        killed = kill.get();
    }

    @Override
    public void tick(long nowNanos) {
        if (beganNanos == 0) {
            beganNanos = nowNanos;
            polledNanos = nowNanos;
        }
        if (!isBack && nowNanos - beganNanos >= downNanos) {
            restartNode();
        }
        long lateNanos = nowNanos - beganNanos - holdNanos;
        if (!isDone && lateNanos >= -POLL_NANOS && nowNanos - polledNanos >= POLL_NANOS) {
            polledNanos = nowNanos;
            isDone = lateNanos >= MOST_LATE_NANOS || facts.loadedSnapshot(node) > appliedBefore;
        }
    }

    @Override
    public boolean isDone() {
        return isDone;
    }

    private String restartNode() {
        isBack = true;
        return killed.end();
    }

    @Override
    public String end() {
        if (!isBack) {
            restartNode();
        }
        long loaded = facts.loadedSnapshot(node);
        return loaded > appliedBefore
                ? "stopped at entry %d and installed a snapshot of entry %d"
                        .formatted(appliedBefore, loaded)
                : "";
    }
}
