package io.raftlock.client.internal.calls;

import io.raftlock.client.UnavailablePolicy;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.link.Endpoints;
import io.raftlock.client.internal.request.AcquireCall;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Tracks a period in which no leader serves the client. An outage is <i>declared</i> once it has
 * lasted too long to be an ordinary failover. From then on, an acquire is refused or served
 * locally, unless its policy is {@link UnavailablePolicy#WAIT}. Owned by the loop.
 */
final class Outage {
    private final Loop loop;
    private final Endpoints endpoints;
    private final long toleranceNanos;

    private Loop.Timer timer = Loop.Timer.NONE;
    private long startNanos;
    private boolean hasBegun;
    private boolean isDeclared;
    private boolean hasRefused;

    /**
     * Creates a tracker with no outage in progress.
     *
     * @param tolerance how long an outage lasts before it is declared
     */
    Outage(Loop loop, Endpoints endpoints, Duration tolerance) {
        this.loop = loop;
        this.endpoints = endpoints;
        this.toleranceNanos = Durations.nanos(tolerance);
    }

    /**
     * Starts an outage, unless one is in progress. Called when the client needs a leader and has
     * none.
     *
     * @param whenDeclared runs if the outage lasts long enough to be declared
     */
    void begin(Runnable whenDeclared) {
        if (!hasBegun) {
            hasBegun = true;
            startNanos = loop.nanoTime();
            timer =
                    loop.schedule(
                            () -> {
                                isDeclared = true;
                                whenDeclared.run();
                            },
                            toleranceNanos);
        }
    }

    /** Ends the outage, because a leader serves the client or the client needs none. */
    void end() {
        timer.cancel();
        hasBegun = false;
        isDeclared = false;
        hasRefused = false;
    }

    /** Whether the call may wait for the cluster. */
    boolean allowsWaiting(AcquireCall call) {
        return !isDeclared || call.spec().whenUnavailable() == UnavailablePolicy.WAIT;
    }

    /**
     * Whether the call must fall back to a local hold. A fallback counts as a refusal for {@link
     * #hasRefused}.
     */
    boolean requiresLocalHold(AcquireCall call) {
        boolean requiresLocalHold =
                isDeclared && call.spec().whenUnavailable() == UnavailablePolicy.LOCAL;
        hasRefused |= requiresLocalHold;
        return requiresLocalHold;
    }

    /**
     * Fails the call if it must not wait for the cluster any longer.
     *
     * @return whether this method failed the call
     */
    boolean refuseIfRequired(AcquireCall call) {
        return isDeclared
                && call.spec().whenUnavailable() == UnavailablePolicy.REFUSE
                && fail(call);
    }

    /**
     * Fails the call because the cluster is unreachable. Returns false if the call had already
     * completed or been abandoned.
     */
    boolean fail(AcquireCall call) {
        hasRefused = true;
        long millis = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - startNanos);
        String failures = endpoints.failures();
        return call.fail(() -> Errors.unavailable(Duration.ofMillis(millis), failures));
    }

    /**
     * Whether a call was refused during this outage, in which case the client must keep trying to
     * open a session, so that it notices when the outage ends.
     */
    boolean hasRefused() {
        return hasRefused;
    }
}
