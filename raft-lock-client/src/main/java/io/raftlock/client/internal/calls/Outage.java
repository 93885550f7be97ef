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
 * A time in which no leader serves the client. When it has lasted for longer than a change of
 * leader takes, the outage counts as known, and acquires that do not wait for the cluster are
 * refused. Owned by the loop.
 */
final class Outage {
    private final Loop loop;
    private final Endpoints endpoints;
    private final long toleranceNanos;

    private Loop.Timer timer = Loop.Timer.NONE;
    private long sinceNanos;
    private boolean hasBegun;
    private boolean isKnown;
    private boolean hasRefused;

    /**
     * @param tolerance after which the outage is known
     */
    Outage(Loop loop, Endpoints endpoints, Duration tolerance) {
        this.loop = loop;
        this.endpoints = endpoints;
        this.toleranceNanos = Durations.nanos(tolerance);
    }

    /**
     * The client needs a leader and has none. Does nothing if that was so before.
     *
     * @param whenKnown runs unless the outage ends first
     */
    void begin(Runnable whenKnown) {
        if (!hasBegun) {
            hasBegun = true;
            sinceNanos = loop.nanoTime();
            timer =
                    loop.schedule(
                            () -> {
                                isKnown = true;
                                whenKnown.run();
                            },
                            toleranceNanos);
        }
    }

    /** A leader serves the client, or the client needs none. */
    void end() {
        timer.cancel();
        hasBegun = false;
        isKnown = false;
        hasRefused = false;
    }

    /** Whether the call may wait for the cluster. */
    boolean letsWait(AcquireCall call) {
        return !isKnown || call.spec().whenUnavailable() == UnavailablePolicy.WAIT;
    }

    /** Whether the call must not wait for the cluster any longer, but needs no answer from it. */
    boolean isLocal(AcquireCall call) {
        boolean isLocal = isKnown && call.spec().whenUnavailable() == UnavailablePolicy.LOCAL;
        hasRefused |= isLocal;
        return isLocal;
    }

    /**
     * Fails the call if it must not wait for the cluster any longer.
     *
     * @return whether it failed
     */
    boolean refuse(AcquireCall call) {
        return isKnown && call.spec().whenUnavailable() == UnavailablePolicy.REFUSE && fail(call);
    }

    /** Fails the call, as the cluster is out of reach. */
    boolean fail(AcquireCall call) {
        hasRefused = true;
        long millis = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - sinceNanos);
        String failures = endpoints.failures();
        return call.fail(() -> Errors.unavailable(Duration.ofMillis(millis), failures));
    }

    /** Whether a call was refused in this outage: then the client has to notice its end. */
    boolean hasRefused() {
        return hasRefused;
    }
}
