package io.raftlock.client.internal.session;

import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.client.internal.request.DescribeCalls;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Watches whether a leader serves the client, and reports a disconnection once the client has been
 * without one for longer than a failover takes. Owned by the loop; any thread may ask for the
 * {@link #outageNanos length of an outage}.
 */
final class ConnectionWatch {
    private final Loop loop;
    private final SessionEvents events;
    private final ClientMetrics metrics;
    private final long toleranceNanos;
    private final Supplier<String> failureSummary;
    private Loop.Timer timer = Loop.Timer.NONE;
    private volatile boolean isServiceInterrupted;
    private volatile long interruptedSinceNanos;

    private volatile boolean wasEverServed;
    private long lastRestoredNanos;
    private boolean isProbing;
    private boolean isClosed;

    /**
     * Creates a watch with no interruption in progress.
     *
     * @param toleranceNanos how long an interruption lasts before it is reported
     * @param failureSummary describes the nodes and the last failure of each
     */
    ConnectionWatch(
            Loop loop,
            SessionEvents events,
            ClientMetrics metrics,
            long toleranceNanos,
            Supplier<String> failureSummary) {
        this.loop = loop;
        this.events = events;
        this.metrics = metrics;
        this.toleranceNanos = toleranceNanos;
        this.failureSummary = failureSummary;
    }

    /** Records that no leader serves the client. */
    void serviceInterrupted() {
        serviceInterruptedSince(loop.nanoTime());
    }

    /**
     * Records that the client needs a session. It has sent no keep-alives, so the cluster may have
     * been gone for long.
     */
    void sessionNeeded() {
        serviceInterruptedSince(lastRestoredNanos);
    }

    /** Records that the node has been silent for as long as the client tolerates. */
    void fellSilent() {
        serviceInterruptedSince(loop.nanoTime() - toleranceNanos);
    }

    private void serviceInterruptedSince(long startNanos) {
        if (!isServiceInterrupted && !isClosed) {
            interruptedSinceNanos = startNanos;
            isServiceInterrupted = true;
            timer = loop.schedule(this::reportDisconnected, toleranceNanos);
        }
    }

    /**
     * Returns for how long no leader has served the client, or {@link Long#MAX_VALUE} if none ever
     * has.
     */
    long outageNanos() {
        if (!wasEverServed) {
            return Long.MAX_VALUE;
        }
        return isServiceInterrupted ? loop.nanoTime() - interruptedSinceNanos : 0;
    }

    /**
     * Sends a ping to find out whether a leader is available. This is needed when the client is
     * connected but has no session, and therefore no keep-alives for a leader to answer.
     *
     * @param sendQuery sends a query, and repeats it until a leader responds
     */
    void probeForLeader(Consumer<DescribeCalls.DescribeCall<?>> sendQuery) {
        if (isServiceInterrupted && !isProbing && !isClosed) {
            isProbing = true;
            sendQuery.accept(DescribeCalls.ping(CallPromise.withCallback(_ -> onProbeResponse())));
        }
    }

    private void onProbeResponse() {
        isProbing = false;
        serviceRestored();
    }

    private void reportDisconnected() {
        if (!events.isDisconnected()) {
            metrics.connected(false);
            events.disconnected("no leader serves this client; tried " + failureSummary.get());
        }
    }

    /** Records that a leader has responded. */
    void serviceRestored() {
        if (isClosed) {
            return;
        }
        timer.cancel();
        isServiceInterrupted = false;
        wasEverServed = true;
        lastRestoredNanos = loop.nanoTime();
        metrics.connected(true);
        if (events.isDisconnected()) {
            events.connected();
        }
    }

    /**
     * Reports that the session is <i>suspect</i>: its keep-alives are not being acknowledged,
     * although a node may be connected.
     */
    void suspect(Duration remainingLease) {
        fellSilent();
        timer.cancel();
        reportDisconnected();
        events.suspect(remainingLease);
    }

    /** Reports that a suspect session has been confirmed again. */
    void recovered() {
        serviceRestored();
        events.recovered();
    }

    /** Stops reporting when the client is closed. */
    void close() {
        isClosed = true;
        timer.cancel();
    }
}
