package io.raftlock.client.internal.calls;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LockDetails;
import io.raftlock.client.LockInfo;
import io.raftlock.client.TokenStatus;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.Descriptions;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.request.DescribeCalls;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;

/** Read-only requests to the cluster, which need no session. For use by any thread. */
public final class Queries {
    private final ClientContext context;
    private final SupervisedLoop loop;
    private final AcquireRouter router;
    private final Duration requestTimeout;

    Queries(ClientContext context, AcquireRouter router) {
        this.context = context;
        this.loop = context.loop();
        this.router = router;
        this.requestTimeout = context.settings().requestTimeout();
    }

    /** Asks whether the lock is held by the grant with this token. */
    public TokenStatus validate(LockName name, FencingToken token) {
        TokenStatus status =
                inspect(name, new Request.Describe(name), Response.LockHeld.class)
                        .map(oldest -> Descriptions.status(token, oldest))
                        .orElse(TokenStatus.STALE);
        if (status != TokenStatus.UNKNOWN) {
            return status;
        }
        // The token is greater than the oldest holder's, so it may belong to a later holder.
        return inspect(name, new Request.DescribeLock(name), Response.LockDetails.class)
                .map(lock -> Descriptions.statusAmong(token, lock))
                .orElse(TokenStatus.STALE);
    }

    /** Returns the holder of the lock, or empty if there is none. Not interruptible. */
    public Optional<LockInfo> describe(LockName name) {
        return runQuery(DescribeCalls.holder(name, CallPromise.forThisThread(loop)));
    }

    /** Asks for all holders and waiters of the lock; empty if there are none. */
    public Optional<LockDetails> details(LockName name) {
        return runQuery(DescribeCalls.details(name, CallPromise.forThisThread(loop)));
    }

    /** Sends a read-only request. Returns empty if the lock is free. */
    public <T extends Response> Optional<T> inspect(
            LockName name, Request request, Class<T> responseType) {
        return runQuery(
                new DescribeCalls.DescribeCall<T>(
                        name,
                        request,
                        response ->
                                responseType.isInstance(response)
                                        ? responseType.cast(response)
                                        : null,
                        CallPromise.forThisThread(loop)));
    }

    /** Returns how long the cluster takes to answer a query. Not interruptible. */
    public Duration ping(Duration timeout) {
        long start = loop.nanoTime();
        DescribeCalls.DescribeCall<Response> call =
                DescribeCalls.ping(CallPromise.forThisThread(loop));
        Optional<Response> _ = await(call, () -> router.keeper().describe(call), timeout);
        return Duration.ofNanos(loop.nanoTime() - start);
    }

    /**
     * Runs a query after the outstanding async releases. A query does not go through the Raft log,
     * so it could otherwise overtake those releases.
     */
    private <T> Optional<T> runQuery(DescribeCalls.DescribeCall<T> call) {
        return await(
                call,
                () ->
                        router.keeper()
                                .asyncReleases()
                                .afterOutstanding(call, () -> router.keeper().describe(call)),
                requestTimeout);
    }

    private <T> Optional<T> await(
            DescribeCalls.DescribeCall<T> call, Runnable start, Duration timeout) {
        loop.requireOffLoop();
        try {
            call.begin(loop, start);
            call.promise().await(loop, Durations.deadline(loop, Durations.nanos(timeout)));
            if (call.promise().giveUp()) {
                loop.execute(() -> router.keeper().giveUp(call));
                throw context.unavailable(timeout);
            }
        } catch (RejectedExecutionException closed) {
            throw Errors.closed();
        }
        return call.promise().get();
    }
}
