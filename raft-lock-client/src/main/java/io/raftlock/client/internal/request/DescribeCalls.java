package io.raftlock.client.internal.request;

import io.raftlock.client.LockDetails;
import io.raftlock.client.LockInfo;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.Descriptions;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.link.LeaderLink;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends lock queries to the leader. Queries are read-only and need no session, so each is sent on
 * every new connection until it is answered. Owned by the loop.
 */
public final class DescribeCalls {
    private static final long RETRY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Loop loop;
    private final LeaderLink link;
    private final Set<DescribeCall<?>> openQueries = new LinkedHashSet<>();

    public DescribeCalls(Loop loop, LeaderLink link) {
        this.loop = loop;
        this.link = link;
    }

    /**
     * One query about a lock.
     *
     * @param name null for a ping
     * @param reader extracts the result from a response, or returns null for a response of another
     *     type
     */
    public record DescribeCall<T>(
            @Nullable LockName name,
            Request request,
            Function<Response, @Nullable T> reader,
            CallPromise<Optional<T>> promise) {

        /**
         * Runs the call's first step on the loop. The call fails if the client has an internal
         * error. May be called from any thread.
         */
        public void begin(SupervisedLoop loop, Runnable step) {
            loop.submit(promise, cause -> promise.fail(() -> Errors.internalError(cause)), step);
        }

        /** Completes the call if the response has the expected type, and returns whether it did. */
        boolean tryComplete(Response response) {
            T result = reader.apply(response);
            return result != null && promise.complete(Optional.of(result));
        }

        void fail(Response.Refused refused) {
            promise.fail(
                    () ->
                            name == null
                                    ? Errors.clientRefused(refused)
                                    : Errors.refusal(name, refused));
        }
    }

    /** Returns a query for the lock's holder. */
    public static DescribeCall<LockInfo> holder(
            LockName name, CallPromise<Optional<LockInfo>> promise) {
        return new DescribeCall<>(
                name,
                new Request.Describe(name),
                response ->
                        response instanceof Response.LockHeld held
                                ? Descriptions.info(name, held)
                                : null,
                promise);
    }

    /** Returns a query that only checks that there is a leader with a majority. */
    public static DescribeCall<Response> ping(CallPromise<Optional<Response>> promise) {
        return new DescribeCall<>(
                null,
                new Request.DescribeCaller(""),
                response -> response instanceof Response.Users ? response : null,
                promise);
    }

    /** Returns a query for the lock's holders and waiters. */
    public static DescribeCall<LockDetails> details(
            LockName name, CallPromise<Optional<LockDetails>> promise) {
        return new DescribeCall<>(
                name,
                new Request.DescribeLock(name),
                response ->
                        response instanceof Response.LockDetails details
                                ? Descriptions.details(name, details)
                                : null,
                promise);
    }

    public void start(DescribeCall<?> call) {
        openQueries.add(call);
        runOrFail(
                call,
                () -> {
                    if (link.isUp()) {
                        send(call);
                    } else {
                        link.connect();
                    }
                });
    }

    /** Runs the step, and fails the call if the step throws an exception. */
    private void runOrFail(DescribeCall<?> call, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException thrown) {
            openQueries.remove(call);
            call.promise.fail(() -> Errors.internalError(thrown));
        }
    }

    /** Drops a query whose caller has given up. */
    public void giveUp(DescribeCall<?> call) {
        openQueries.remove(call);
    }

    public boolean isIdle() {
        return openQueries.isEmpty();
    }

    /** Sends all open queries on the new connection. */
    public void linkUp() {
        List.copyOf(openQueries).forEach(call -> runOrFail(call, () -> send(call)));
    }

    /** Fails all open queries because the cluster has rejected this client. */
    public void refused(Response.Refused refused) {
        List<DescribeCall<?>> failedQueries = List.copyOf(openQueries);
        openQueries.clear();
        failedQueries.forEach(call -> call.fail(refused));
    }

    /** Fails all open queries because the client is closed. */
    public void end() {
        openQueries.forEach(call -> call.promise.fail(Errors::closed));
        openQueries.clear();
    }

    private void send(DescribeCall<?> call) {
        link.send(
                call.request,
                (response, sentNanos) -> runOrFail(call, () -> onResponse(call, response)));
    }

    private void onResponse(DescribeCall<?> call, Response response) {
        if (call.tryComplete(response)) {
            openQueries.remove(call);
            link.checkCredentials();
        } else if (response instanceof Response.LockFree) {
            openQueries.remove(call);
            link.checkCredentials();
            call.promise.complete(Optional.empty());
        } else if (response instanceof Response.Refused refused
                && refused.code() != ErrorCode.BUSY) {
            openQueries.remove(call);
            call.fail(refused);
        } else {
            Loop.Timer _ = loop.schedule(() -> sendAgain(call), RETRY_PAUSE_NANOS);
        }
    }

    private void sendAgain(DescribeCall<?> call) {
        if (openQueries.contains(call) && link.isUp()) {
            send(call);
        }
    }
}
