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
    private long searchStartNanos;
    private long lastFailureNanos;
    private long nextWarningNanos;

    SearchLog(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /**
     * Records that the client disconnected from a node or was refused by it. A failure that comes a
     * minute or more after the previous one starts a new search: an idle client stays with any node
     * that responds, so its last search may have ended without a call to {@link #leaderFound}.
     */
    void recordFailure(long nowNanos) {
        boolean isSameSearch = isSearching && nowNanos - lastFailureNanos < WARNING_INTERVAL_NANOS;
        lastFailureNanos = nowNanos;
        if (!isSameSearch) {
            isSearching = true;
            hasWarned = false;
            searchStartNanos = nowNanos;
            nextWarningNanos = nowNanos + FIRST_WARNING_NANOS;
        } else if (nowNanos - nextWarningNanos >= 0) {
            hasWarned = true;
            nextWarningNanos = nowNanos + WARNING_INTERVAL_NANOS;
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
        return Duration.ofSeconds(TimeUnit.NANOSECONDS.toSeconds(nowNanos - searchStartNanos));
    }

    /** Returns the message for a cluster that has not responded within the given time. */
    public static String noAnswer(Duration elapsedTime, String nodeFailures) {
        return "the cluster has not answered within %s; tried %s; check that a majority of the nodes is up, that the endpoints and TLS options are right, and that the cluster is not overloaded"
                .formatted(Durations.seconds(elapsedTime), nodeFailures);
    }
}
