package io.raftlock.server.api;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.gateway.LeaderCall;
import io.raftlock.server.gateway.Link;
import io.raftlock.server.gateway.Links;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Sends requests to the leader on a caller's behalf, and retries across leader changes, so all
 * requests must be idempotent. Futures complete with the response on success, and fail with an
 * {@link ApiError} otherwise. Owned by the API's thread.
 */
final class Gateway {
    /** How long a request is retried. An election may take about a second. */
    private static final long RETRY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Requests share a link only if they have the same credentials and session. */
    private record Key(HttpCaller caller, @Nullable SessionSecret secret) {}

    private final GatewayPlatform platform;
    private final Predicate<HttpCaller> isKnown;
    private final Links<Key, HttpLink> links;

    /** A quarter of the links is kept for other requests, so that holders can still release. */
    private final int maxWaitingSessions;

    /**
     * The push listeners of each session, with the request number of the acquire that each awaits.
     */
    private final Map<SessionSecret, Map<Consumer<Response>, Long>> watchers = new HashMap<>();

    /**
     * Creates the gateway.
     *
     * @param isKnown whether this node knows the caller as a user
     */
    Gateway(GatewayPlatform platform, Predicate<HttpCaller> isKnown, int maxLinks) {
        this.platform = platform;
        this.isKnown = isKnown;
        links = new Links<>(platform, maxLinks);
        maxWaitingSessions = maxLinks - maxLinks / 4;
    }

    /** Sends a request that needs no attached session. */
    CompletableFuture<Response> ask(HttpCaller caller, Request request) {
        SessionSecret secret = null;
        if (request instanceof Request.OpenSession open) {
            secret = open.secret();
        } else if (request instanceof Request.CloseSession close) {
            secret = close.secret();
        }
        return onLink(new Key(caller, secret), link -> link.ask(null, request));
    }

    /** Sends a request on a link that is attached to the session. */
    CompletableFuture<Response> ask(HttpCaller caller, SessionKey session, Request request) {
        Key key = new Key(caller, session.secret());
        Function<HttpLink, CompletableFuture<Response>> send =
                link -> link.ask(session.id(), request);
        // Attach checks only the session's secret, so the leader first judges doubtful credentials.
        return onLink(
                key,
                link ->
                        link.isReady() || caller.login() == null || isKnown.test(caller)
                                ? send.apply(link)
                                : ask(caller, new Request.DescribeCaller(""))
                                        .thenCompose(user -> onLink(key, send)));
    }

    private CompletableFuture<Response> onLink(
            Key key, Function<HttpLink, CompletableFuture<Response>> send) {
        return platform.await(() -> links.get(key, HttpLink::new), RETRY_TIMEOUT_NANOS)
                .thenCompose(
                        link ->
                                send.apply(
                                        link.orElseThrow(
                                                () ->
                                                        new ApiError(
                                                                ErrorCode.BUSY,
                                                                "this node is serving too many HTTP requests: try again, or use another node"))));
    }

    /** Renews the session and polls the state of the acquires with the given numbers. */
    CompletableFuture<Response.KeptAlive> keepAlive(
            HttpCaller caller, SessionKey session, List<Long> numbers) {
        return ask(caller, session, new Request.KeepAlive(session.id(), numbers))
                .thenApply(Response.KeptAlive.class::cast);
    }

    /**
     * Registers a watcher for the messages that the leader pushes to this node for the session,
     * until {@code watchEnded} completes.
     *
     * @param number the request number of the acquire that the watcher awaits
     */
    void watch(
            SessionKey session,
            long number,
            Consumer<Response> watcher,
            CompletableFuture<?> watchEnded) {
        Map<Consumer<Response>, Long> sessionWatchers =
                watchers.computeIfAbsent(session.secret(), none -> new LinkedHashMap<>());
        sessionWatchers.put(watcher, number);
        watchEnded.whenComplete(
                (result, failure) -> {
                    sessionWatchers.remove(watcher);
                    if (sessionWatchers.isEmpty()) {
                        watchers.remove(session.secret());
                    }
                });
    }

    /**
     * Tells the leader that the caller has stopped waiting, unless a retry of the acquire is
     * waiting at this node.
     */
    void reportCallerLeft(HttpCaller caller, SessionKey session, long number) {
        if (!watchers.getOrDefault(session.secret(), Map.of()).containsValue(number)) {
            // Only a hint: without it, the acquire is cancelled after the reconnect grace period.
            ask(caller, session, new Request.CallerLeft(session.id(), number));
        }
    }

    /**
     * Returns whether the session can keep a connection to the leader open while it waits for a
     * lock. Without a connection, the grant could not be pushed and would be noticed late.
     */
    boolean hasRoomToWait(SessionKey session) {
        return watchers.containsKey(session.secret()) || watchers.size() < maxWaitingSessions;
    }

    Future<?> schedule(Runnable task, long delayMillis) {
        return platform.schedule(task, delayMillis);
    }

    private static ApiError unauthenticated(Response.Refused refusal) {
        return new ApiError(ApiError.Code.UNAUTHENTICATED, refusal.message());
    }

    private final class HttpLink extends Link {
        private final Key key;
        private @Nullable SessionId session;
        private long answers;

        HttpLink(Key key) {
            super(platform, key.caller(), IDLE_TIMEOUT_NANOS);
            this.key = key;
        }

        CompletableFuture<Response> ask(@Nullable SessionId inSession, Request request) {
            if (inSession != null && !inSession.equals(session)) {
                session = inSession;
                disconnect();
            }
            Exchange exchange = new Exchange(request, inSession != null);
            submit(exchange);
            return exchange.result;
        }

        @Override
        protected @Nullable Request opening() {
            return session == null
                    ? null
                    : new Request.Attach(session, Objects.requireNonNull(key.secret()));
        }

        @Override
        protected void refused(Response.Refused refusal, boolean isOfOpening) {
            // First, because a failed call may send another, which must attach again.
            session = null;
            for (LeaderCall call : calls()) {
                // A session can be closed although it cannot be attached.
                if (call instanceof Exchange exchange && (!isOfOpening || exchange.needsSession)) {
                    forget(exchange);
                    exchange.fail(
                            !isOfOpening && refusal.code() == ErrorCode.DENIED
                                    ? unauthenticated(refusal)
                                    : ApiError.of(refusal));
                }
            }
        }

        @Override
        protected void pushed(Response push) {
            List.copyOf(watchers.getOrDefault(key.secret(), Map.of()).keySet())
                    .forEach(watcher -> watcher.accept(push));
        }

        @Override
        protected boolean isWaiting() {
            return watchers.containsKey(key.secret());
        }

        /** A waiting acquire polls, so it also gets its grant on a later link. */
        @Override
        protected boolean isEvictable() {
            return calls().isEmpty();
        }

        private ApiError errorOf(Response.Refused refusal) {
            return refusal.code() == ErrorCode.DENIED
                            && !(key.caller().isUser() && isKnown.test(key.caller()))
                    ? unauthenticated(refusal)
                    : ApiError.of(refusal);
        }

        private final class Exchange extends LeaderCall {
            private final Request request;
            private final boolean needsSession;
            private final long answersBefore = answers;
            private final CompletableFuture<Response> result = new CompletableFuture<>();

            Exchange(Request request, boolean needsSession) {
                super(RETRY_TIMEOUT_NANOS, request instanceof Request.KeepAlive);
                this.request = request;
                this.needsSession = needsSession;
            }

            @Override
            protected Request request() {
                return request;
            }

            @Override
            protected void answered(Response response) {
                forget(this);
                answers++;
                if (response instanceof Response.SessionOpened opened) {
                    session = opened.session();
                }
                if (endsConnection(response) && calls().isEmpty()) {
                    session = null;
                    disconnect();
                }
                if (response instanceof Response.Refused refusal) {
                    result.completeExceptionally(errorOf(refusal));
                } else {
                    result.complete(response);
                }
            }

            /** Without its session, a connection would still count toward the caller's quota. */
            private boolean endsConnection(Response response) {
                return response instanceof Response.SessionClosed
                        || (response instanceof Response.Refused refusal
                                && (!needsSession || refusal.code() == ErrorCode.SESSION_EXPIRED));
            }

            @Override
            protected void timedOut(Response.@Nullable Refused busy) {
                if (busy == null && isReady() && answers > answersBefore) {
                    fail(
                            new ApiError(
                                    ErrorCode.BUSY,
                                    "the request has waited too long behind others of this caller: send fewer at once, and read their responses"));
                    return;
                }
                fail(
                        busy == null
                                ? new ApiError(
                                        ApiError.Code.NO_LEADER,
                                        NO_LEADER
                                                + (key.caller().certificateName().isEmpty()
                                                        ? ""
                                                        : ", or a user name and secret while TLS is being enabled"))
                                : ApiError.of(busy));
            }

            void fail(ApiError error) {
                boolean isUnknown =
                        mayHaveTakenEffect() && !(request instanceof Request.Inspection);
                result.completeExceptionally(isUnknown ? error.asUnknownOutcome() : error);
            }
        }
    }
}
