package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Durations;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Warns when the search for a leader takes a long time, since calls would otherwise keep waiting
 * with no visible cause. Owned by the loop.
 */
public final class SearchLog {
    private static final ClientLog LOG = new ClientLog(SearchLog.class);
    private static final long FIRST_WARNING_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Endpoints endpoints;
    private boolean isSearching;
    private boolean hasWarned;
    private long sinceNanos;
    private long latestNanos;
    private long dueNanos;

    SearchLog(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /**
     * Records that the client left a node or was refused by it. If it had stayed with the node for
     * a minute, this counts as a new search, because an idle client stays with any node that
     * responds.
     */
    void notServed(long nowNanos) {
        boolean isSameSearch = isSearching && nowNanos - latestNanos < WARNING_INTERVAL_NANOS;
        latestNanos = nowNanos;
        if (!isSameSearch) {
            isSearching = true;
            hasWarned = false;
            sinceNanos = nowNanos;
            dueNanos = nowNanos + FIRST_WARNING_NANOS;
        } else if (nowNanos - dueNanos >= 0) {
            hasWarned = true;
            dueNanos = nowNanos + WARNING_INTERVAL_NANOS;
            LOG.warn(
                    "still searching for the leader: {}",
                    noAnswer(duration(nowNanos), endpoints.failures()));
        }
    }

    /** Records that a leader is serving this client. */
    void leaderFound(long nowNanos) {
        if (hasWarned) {
            LOG.info("found the leader after {}", Durations.seconds(duration(nowNanos)));
        }
        isSearching = false;
        hasWarned = false;
    }

    private Duration duration(long nowNanos) {
        return Duration.ofSeconds(TimeUnit.NANOSECONDS.toSeconds(nowNanos - sinceNanos));
    }

    public static String noAnswer(Duration tried, String nodes) {
        return "the cluster has not answered within %s; tried %s; check that a majority of the nodes is up, that the endpoints and TLS options are right, and that the cluster is not overloaded"
                .formatted(Durations.seconds(tried), nodes);
    }
}
