package io.raftlock.server.raft.progress;

import io.raftlock.server.log.Leadership;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a follower is cut off: it knows who leads, but has had no answer from that leader
 * for 3 s. Owned by the thread of the {@link ProgressWatch}; any thread may call {@link #mark}.
 */
public final class LeaderContact {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderContact.class);

    private static final long MAX_SILENCE_MILLIS = 3_000;

    /** A leader in one term. Each gets the full time, so that an election cuts nobody off. */
    private record Tenure(String leaderId, long term) {
        static final Tenure NONE = new Tenure("", 0);

        static Tenure of(Leadership leadership) {
            return new Tenure(leadership.leaderId(), leadership.term());
        }
    }

    private final String nodeId;
    private final String port;
    private Tenure followed = Tenure.NONE;
    private long lastCheckNanos;
    private long silentMillis;
    private volatile Tenure unreachable = Tenure.NONE;

    /**
     * Creates the rule for one node.
     *
     * @param port the name of the leader's port from which the answers come, for the log
     */
    public LeaderContact(String nodeId, String port, long nowNanos) {
        this.nodeId = nodeId;
        this.port = port;
        lastCheckNanos = nowNanos;
    }

    /**
     * Advances the time. A pause of this process does not count as the leader's silence.
     *
     * @param answerNanos when the leader last answered, if that is known
     */
    public void check(Leadership leadership, OptionalLong answerNanos, long nowNanos) {
        long stepMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - lastCheckNanos);
        lastCheckNanos = nowNanos;
        // The time also runs while no leader is known, in case a peer then names the same one.
        silentMillis += Math.min(ProgressWatch.MAX_STEP_MILLIS, stepMillis);
        if (leadership.leaderId().isEmpty() || leadership.leaderId().equals(nodeId)) {
            return;
        }
        Tenure tenure = Tenure.of(leadership);
        if (!tenure.equals(followed)) {
            followed = tenure;
            silentMillis = 0;
        } else if (answerNanos.isPresent()) {
            long ageMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - answerNanos.getAsLong());
            silentMillis = Math.min(silentMillis, ageMillis);
        }
        boolean isCutOff = silentMillis >= MAX_SILENCE_MILLIS;
        boolean wasCutOff = tenure.equals(unreachable);
        unreachable = isCutOff ? tenure : Tenure.NONE;
        if (isCutOff && !wasCutOff) {
            LOG.warn(
                    "this node fails its health checks, as it cannot reach the {} of the leader {}:"
                            + " check the network and that member's address",
                    port,
                    tenure.leaderId());
        } else if (wasCutOff && !isCutOff) {
            LOG.info("this node reaches the leader {} again", tenure.leaderId());
        }
    }

    /** Returns the leadership, marked as cut off if this node does not reach its leader. */
    public Leadership mark(Leadership leadership) {
        Tenure current = unreachable;
        return current.equals(Tenure.NONE) || !current.equals(Tenure.of(leadership))
                ? leadership
                : new Leadership(
                        leadership.role(), leadership.term(), false, leadership.leaderId(), true);
    }
}
