package io.raftlock.server.raft.progress;

import io.raftlock.server.log.Leadership;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a follower is cut off: it knows who leads, but the relay link that carries its
 * callers' requests has had no answer from that leader for 3 s. Owned by the thread of the {@link
 * ProgressWatch}; any thread may call {@link #mark}.
 */
public final class LeaderContact {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderContact.class);

    private static final long MAX_SILENCE_MILLIS = 3_000;

    /** While the leader is heard on other connections, a silent link has time to be replaced. */
    private static final long MAX_RELAY_SILENCE_MILLIS = 6_000;

    /** A leader in one term. Each gets the full time, so that an election cuts nobody off. */
    private record Tenure(String leaderId, long term) {
        static final Tenure NONE = new Tenure("", 0);

        static Tenure of(Leadership leadership) {
            return new Tenure(leadership.leaderId(), leadership.term());
        }
    }

    private final String nodeId;

    private Tenure followed = Tenure.NONE;
    private long lastCheckNanos;
    private long relaySilentMillis;
    private long raftSilentMillis;
    private volatile Tenure unreachable = Tenure.NONE;

    public LeaderContact(String nodeId, long nowNanos) {
        this.nodeId = nodeId;
        lastCheckNanos = nowNanos;
    }

    /**
     * Advances the time. A pause of this process does not count as the leader's silence.
     *
     * @param relayNanos when the leader last answered on the relay link, if that is known
     * @param raftNanos the same for the connections of Raft
     */
    public void check(
            Leadership leadership, OptionalLong relayNanos, OptionalLong raftNanos, long nowNanos) {
        long stepMillis =
                Math.min(
                        ProgressWatch.MAX_STEP_MILLIS,
                        TimeUnit.NANOSECONDS.toMillis(nowNanos - lastCheckNanos));
        lastCheckNanos = nowNanos;
        // The time also runs while no leader is known, in case a peer then names the same one.
        relaySilentMillis += stepMillis;
        raftSilentMillis += stepMillis;
        if (leadership.leaderId().isEmpty() || leadership.leaderId().equals(nodeId)) {
            return;
        }
        Tenure tenure = Tenure.of(leadership);
        boolean isNew = !tenure.equals(followed);
        followed = tenure;
        relaySilentMillis = isNew ? 0 : Math.min(relaySilentMillis, ageMillis(relayNanos));
        raftSilentMillis = isNew ? 0 : Math.min(raftSilentMillis, ageMillis(raftNanos));
        boolean isCutOff =
                relaySilentMillis
                        >= (raftSilentMillis < MAX_SILENCE_MILLIS
                                ? MAX_RELAY_SILENCE_MILLIS
                                : MAX_SILENCE_MILLIS);
        boolean wasCutOff = tenure.equals(unreachable);
        unreachable = isCutOff ? tenure : Tenure.NONE;
        if (isCutOff && !wasCutOff) {
            LOG.warn(
                    "this node fails its health checks, as it cannot reach the Raft port of the leader {}:"
                            + " check the network and that member's address",
                    tenure.leaderId());
        } else if (wasCutOff && !isCutOff) {
            LOG.info("this node reaches the leader {} again", tenure.leaderId());
        }
    }

    private long ageMillis(OptionalLong answerNanos) {
        return answerNanos.isPresent()
                ? TimeUnit.NANOSECONDS.toMillis(lastCheckNanos - answerNanos.getAsLong())
                : Long.MAX_VALUE;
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
