package io.raftlock.client.internal.request;

import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.link.LeaderLink;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.Supplier;

/**
 * A request that takes effect only once: it is sent again under the same number until it is
 * answered. Owned by the loop.
 */
public abstract sealed class NumberedRequest implements LeaderLink.ResponseHandler
        permits AcquireCall, CancelCall, CommandCall, ExtendCall, ReleaseCall, RenewCall {
    private static final ClientLog LOG = new ClientLog(NumberedRequest.class);

    private @Nullable Session session;
    private long number;
    private long firstSentNanos;
    private long lastSentNanos;
    private int sendCount;
    private int retryCount;
    private boolean isAnswered;

    /** The session that a request belongs to. */
    public interface Session {
        /** Handles a response to the copy of the request that was sent at {@code sentNanos}. */
        void answered(NumberedRequest request, Response response, long sentNanos);

        /**
         * Cancels an acquire whose caller has given up, and releases anything that it is granted.
         */
        void giveUp(AcquireCall call);

        /** Withdraws a command. Returns false if it was already sent. */
        boolean withdraw(CommandCall call);

        /** Whether the client is connected to a node that has proved to be the leader. */
        boolean hasLeader();

        /** Whether the search has shown that no leader will serve this client right away. */
        boolean isClusterUnavailable();

        /**
         * Whether an earlier async release of one of the call's locks is still awaiting the
         * cluster's confirmation.
         */
        boolean isBehindRelease(AcquireCall call);
    }

    /**
     * Starts the request by running {@code step} on the client's event loop. If the step throws,
     * the request fails, so that its caller is not left waiting.
     */
    public final void begin(SupervisedLoop loop, CallPromise<?> result, Runnable step) {
        loop.submit(result, this::onClientFailure, () -> runOrFail(step));
    }

    private void onClientFailure(Throwable cause) {
        failCaller(
                cause,
                () -> wasSent() ? Errors.failedAfterSending(cause) : Errors.internalError(cause));
    }

    /** Runs a step of the request, and fails the request if the step throws. */
    public final void runOrFail(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException thrown) {
            failWithInternalError(thrown);
        }
    }

    /**
     * Binds the request to a session and resets it to unsent, so that it gets a new number when it
     * is next sent.
     */
    public final void join(Session newSession) {
        session = newSession;
        number = 0;
        sendCount = 0;
        isAnswered = false;
    }

    /** Returns the session of the request, or null if it has none yet. */
    public final @Nullable Session session() {
        return session;
    }

    /** Sets the number, just before the request is sent for the first time. */
    final void assignNumber(long newNumber, long nowNanos) {
        number = newNumber;
        firstSentNanos = nowNanos;
    }

    /** Returns the number, or 0 if the request has not been sent. */
    public final long number() {
        return number;
    }

    public final long firstSentNanos() {
        return firstSentNanos;
    }

    public final boolean wasSent() {
        return number != 0;
    }

    /**
     * Whether the request had been sent under its current number by the given time. An acquire that
     * is sent again under a new number must ignore late responses to the old one.
     */
    public final boolean wasSentBy(long sentNanos) {
        return wasSent() && sentNanos - firstSentNanos >= 0;
    }

    final void countSend(long nowNanos) {
        sendCount++;
        lastSentNanos = nowNanos;
    }

    final long lastSentNanos() {
        return lastSentNanos;
    }

    public final boolean wasSentOnce() {
        return sendCount == 1;
    }

    /** Whether the answer has arrived, so that the request need not be sent again. */
    public final boolean isAnswered() {
        return isAnswered;
    }

    final void markAnswered() {
        isAnswered = true;
    }

    /** Counts a retry, and returns the previous count. */
    final int countRetry() {
        return retryCount++;
    }

    /**
     * Whether a later request, such as a cancel, has made this one obsolete. An obsolete request
     * must not be resent.
     */
    boolean isSuperseded() {
        return false;
    }

    @Override
    public final void answered(Response response, long sentNanos) {
        try {
            Objects.requireNonNull(session).answered(this, response, sentNanos);
        } catch (RuntimeException thrown) {
            failWithInternalError(thrown);
        }
    }

    /** Reports an exception from the client's own code to the caller. */
    final void failWithInternalError(Throwable thrown) {
        LOG.warn("a call ended with an internal error of the client", thrown);
        if (failCaller(thrown, () -> Errors.internalError(thrown))
                && this instanceof AcquireCall call
                && session != null) {
            session.giveUp(call);
        }
    }

    /** Fails the caller's promise, and returns whether the caller was still waiting. */
    private boolean failCaller(Throwable cause, Supplier<RuntimeException> failure) {
        if (this instanceof ReleaseCall release) {
            return release.promise().fail(() -> Errors.releaseFailed(release.hold().name(), cause));
        }
        if (this instanceof ExtendCall extend) {
            return extend.promise().fail(failure);
        }
        if (this instanceof CommandCall command) {
            return command.promise().fail(failure);
        }
        return this instanceof AcquireCall call && call.fail(failure);
    }

    /**
     * Returns the protocol message, which also acknowledges the responses to all request numbers up
     * to {@code answeredUpTo}.
     */
    abstract Request toRequest(SessionId sessionId, long answeredUpTo);
}
