package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Backoff;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Paces <i>redials</i>: the reconnects that are made when the leader's advertised address is
 * unreachable. The only way to reach the leader is then to reconnect through the load balancer
 * until it picks that node, so the first pauses are short. Redials are limited per leader, and none
 * are made while there is no leader. Owned by the loop.
 */
final class Redials {
    /**
     * The limit on redials per leader. With five nodes, the chance that this many random picks all
     * miss the leader is about one in a million.
     */
    private static final int MAX_PER_LEADER = 64;

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * The factor by which each pause grows. It is chosen so that the pauses for one leader add up
     * to about five seconds, the default request timeout.
     */
    private static final double PAUSE_GROWTH = 1.06;

    /** A leader that no node has reported for this long gets a new series of redials. */
    private static final long SERIES_EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** For about this long, followers still report a leader that has died. */
    private static final long ELECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** Bounds the work that a faulty node can cause by reporting one new leader after another. */
    private static final int MAX_LEADERS = 8;

    private final RandomGenerator random;
    private final Map<Address, Series> byLeader = new HashMap<>();
    private @Nullable Series currentSeries;
    private boolean mayBeElecting;
    private long leaderLostNanos;
    private @Nullable Address lostLeader;

    /** The redials for one leader. */
    private final class Series {
        private final Backoff pauses =
                new Backoff(FIRST_PAUSE_NANOS, LONGEST_PAUSE_NANOS, PAUSE_GROWTH, random);
        private int remainingRedials = MAX_PER_LEADER;
        private long lastReportedNanos;
    }

    Redials(RandomGenerator random) {
        this.random = random;
    }

    /**
     * Records that the connection to the leader broke. Followers will probably keep reporting that
     * leader for a while.
     */
    void leaderLost(long nowNanos) {
        mayBeElecting = true;
        leaderLostNanos = nowNanos;
        lostLeader = null;
    }

    /** Records that a node reported a leader whose advertised address is unreachable. */
    void onLeaderReported(Address leader, long nowNanos) {
        byLeader.values()
                .removeIf(series -> nowNanos - series.lastReportedNanos > SERIES_EXPIRY_NANOS);
        currentSeries = null;
        if (isProbablyDead(leader, nowNanos)) {
            return;
        }
        if (byLeader.containsKey(leader) || byLeader.size() < MAX_LEADERS) {
            Series series = byLeader.computeIfAbsent(leader, unknown -> new Series());
            series.lastReportedNanos = nowNanos;
            currentSeries = series;
        }
    }

    /**
     * Whether the reported leader is probably the one that was just lost. The first address that is
     * reported after a loss is assumed to be the lost leader's.
     */
    private boolean isProbablyDead(Address leader, long nowNanos) {
        if (lostLeader == null) {
            lostLeader = leader;
        }
        return mayBeElecting
                && nowNanos - leaderLostNanos < ELECTION_NANOS
                && leader.equals(lostLeader);
    }

    /**
     * Stops redialing, because the leader was found, there is none, or redialing cannot reach it.
     */
    void stop() {
        currentSeries = null;
    }

    /** Whether to redial: an unreachable leader has been reported, and its limit is not used up. */
    boolean isDue() {
        return currentSeries != null && currentSeries.remainingRedials > 0;
    }

    /**
     * Counts a redial against the limit, and returns the pause that precedes it. May be called only
     * if {@link #isDue} is true.
     */
    long nextPauseNanos() {
        if (currentSeries == null) {
            throw new IllegalStateException("no redial is due");
        }
        currentSeries.remainingRedials--;
        return currentSeries.pauses.nextNanos();
    }
}
