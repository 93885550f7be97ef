package io.raftlock.client.internal.session;

import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.client.internal.request.DescribeCalls;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Watches whether a leader serves the client, and reports when none has for longer than a change of
 * leader takes. Owned by the loop.
 */
final class ConnectionWatch {
    private final Loop loop;
    private final SessionEvents events;
    private final ClientMetrics metrics;
    private final long toleranceNanos;
    private final Supplier<String> failures;
    private Loop.Timer timer = Loop.Timer.NONE;
    private boolean isInterrupted;
    private boolean isAsking;
    private boolean isClosed;

    /**
     * @param toleranceNanos after which an interruption is reported
     * @param failures names the nodes, and why they do not serve
     */
    ConnectionWatch(
            Loop loop,
            SessionEvents events,
            ClientMetrics metrics,
            long toleranceNanos,
            Supplier<String> failures) {
        this.loop = loop;
        this.events = events;
        this.metrics = metrics;
        this.toleranceNanos = toleranceNanos;
        this.failures = failures;
    }

    /** No leader serves the client. */
    void interrupted() {
        if (!isInterrupted && !isClosed) {
            isInterrupted = true;
            timer = loop.schedule(this::report, toleranceNanos);
        }
    }

    /**
     * A node answers, and there is no session that would show whether it leads.
     *
     * @param ask sends a question until a leader answers
     */
    void askForLeader(Consumer<DescribeCalls.DescribeCall<?>> ask) {
        if (isInterrupted && !isAsking && !isClosed) {
            isAsking = true;
            ask.accept(DescribeCalls.ping(CallPromise.withCallback(this::leaderAnswered)));
        }
    }

    private void leaderAnswered() {
        isAsking = false;
        served();
    }

    private void report() {
        if (!events.isDisconnected()) {
            metrics.connected(false);
            events.disconnected("no leader serves this client; tried " + failures.get());
        }
    }

    /** A leader has answered. */
    void served() {
        if (isClosed) {
            return;
        }
        timer.cancel();
        isInterrupted = false;
        metrics.connected(true);
        if (events.isDisconnected()) {
            events.connected();
        }
    }

    /** No node confirms the session, though one may be connected. */
    void suspect(Duration left) {
        timer.cancel();
        isInterrupted = true;
        report();
        events.suspect(left);
    }

    /** A node confirms the session again. */
    void recovered() {
        served();
        events.recovered();
    }

    /** The client is closed, and reports nothing more. */
    void close() {
        isClosed = true;
        timer.cancel();
    }
}
