package io.raftlock.server.gateway;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

/**
 * One request for the leader, which its {@link Link} repeats until it is answered or its time is
 * up. It must therefore be safe to repeat. Owned by the gateway's thread.
 */
public abstract class LeaderCall {
    final long timeoutNanos;
    protected final boolean isKeepAlive;
    long beganNanos;
    long nextAttemptNanos;
    boolean isInFlight;
    boolean wasLost;
    Response.@Nullable Refused lastRefusal;

    /**
     * Creates a call.
     *
     * @param isKeepAlive whether it renews a lease, and so passes the calls that wait for room
     */
    protected LeaderCall(long timeoutNanos, boolean isKeepAlive) {
        this.timeoutNanos = timeoutNanos;
        this.isKeepAlive = isKeepAlive;
    }

    /** Returns the request for the next attempt, or null if there is none to send for now. */
    protected abstract @Nullable Request request();

    /** Whether another attempt may begin. One that is in flight is awaited regardless. */
    protected boolean maySend() {
        return true;
    }

    /**
     * Receives the leader's response, which may be a refusal other than BUSY. The call is repeated
     * unless this makes the link {@linkplain Link#forget forget} it.
     */
    protected abstract void answered(Response response);

    /**
     * Ends the call without a response.
     *
     * @param busy why the leader has last turned it away, or null if no leader was reached
     */
    protected abstract void timedOut(Response.@Nullable Refused busy);

    /** Whether the leader may have received an attempt that it has not answered. */
    public final boolean mayHaveTakenEffect() {
        return wasLost || isInFlight;
    }
}
