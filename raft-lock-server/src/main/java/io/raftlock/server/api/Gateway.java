package io.raftlock.server.api;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.gateway.Link;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends requests to the leader on a caller's behalf, and retries across leader changes, so all
 * requests must be idempotent. Futures complete with the response on success, and fail with an
 * {@link ApiError} otherwise. Owned by the API's thread.
 */
final class Gateway {
    /** How long a request is retried. An election may take about a second. */
    private static final long RETRY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The initial backoff. It is short because a leader whose process has exited is replaced
     * immediately.
     */
    private static final long FIRST_RETRY_MILLIS = 20;

    private static final long MAX_RETRY_MILLIS = 100;

    /** The first protocol version whose leaders cancel acquires that are no longer polled. */
    private static final int ACQUIRE_EXPIRY_VERSION = 3;

    private final GatewayPlatform platform;
    private final Links links;

    /**
     * The push listeners of each session, with the request number of the acquire that each awaits.
     */
    private final Map<SessionSecret, Map<Consumer<Response>, Long>> watchers = new HashMap<>();

    private int leaderVersion;

    Gateway(GatewayPlatform platform, Links links) {
        this.platform = platform;
        this.links = links;
    }

    /**
     * Sends a request without first attaching a session to the link (the connection to the leader).
     */
    CompletableFuture<Response> ask(HttpCaller caller, Request request) {
        SessionSecret secret = null;
        if (request instanceof Request.OpenSession open) {
            secret = open.secret();
        } else if (request instanceof Request.CloseSession close) {
            secret = close.secret();
        }
        return new Exchange(caller, secret, null, request).start();
    }

    /** Attaches the session to a link if necessary, and sends the request on that link. */
    CompletableFuture<Response> ask(HttpCaller caller, SessionKey session, Request request) {
        return new Exchange(caller, session.secret(), session, request).start();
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
        return watchers.containsKey(session.secret())
                || watchers.size() < links.maxWaitingSessions();
    }

    private Consumer<Response> pushDispatcher(SessionSecret session) {
        return push ->
                List.copyOf(watchers.getOrDefault(session, Map.of()).keySet())
                        .forEach(each -> each.accept(push));
    }

    /**
     * Returns whether the leader that last responded cancels acquires that are no longer polled.
     */
    boolean leaderExpiresAcquires() {
        return leaderVersion >= ACQUIRE_EXPIRY_VERSION;
    }

    Future<?> schedule(Runnable task, long delayMillis) {
        return platform.schedule(task, delayMillis);
    }

    /** One request and its retries. */
    private final class Exchange {
        private final HttpCaller caller;
        private final @Nullable SessionSecret secret;
        private final @Nullable SessionKey session;
        private final Request request;
        private final long beganNanos = platform.nanoTime();
        private final CompletableFuture<Response> result = new CompletableFuture<>();
        private boolean mayHaveTakenEffect;
        private long retryMillis = FIRST_RETRY_MILLIS;

        Exchange(
                HttpCaller caller,
                @Nullable SessionSecret secret,
                @Nullable SessionKey session,
                Request request) {
            this.caller = caller;
            this.secret = secret;
            this.session = session;
            this.request = request;
        }

        CompletableFuture<Response> start() {
            attempt();
            return result;
        }

        private void attempt() {
            if (platform.isStopping()) {
                return;
            }
            try {
                Link link = links.get(caller, secret, watchers::containsKey);
                link.welcome().thenAccept(answer -> onHandshake(link, answer));
            } catch (RuntimeException failure) {
                retryOrFail(ApiError.of(failure));
            }
        }

        private void onHandshake(Link link, Response answer) {
            if (answer instanceof Response.Refused refused && refused.code() == ErrorCode.DENIED) {
                link.close();
                retryOrFail(new ApiError(ApiError.Code.UNAUTHENTICATED, refused.message()));
            } else if (answer instanceof Response.Unknown) {
                link.close();
                retryOrFail(links.leaderUnreachableError());
            } else if (!(answer instanceof Response.Welcome)) {
                discardLink(link, answer);
            } else if (session == null) {
                send(link);
            } else {
                link.onPush(pushDispatcher(session.secret()));
                link.attach(session.id(), session.secret())
                        .thenAccept(
                                attachResponse -> {
                                    if (attachResponse instanceof Response.Attached) {
                                        send(link);
                                    } else {
                                        discardLink(link, attachResponse);
                                    }
                                });
            }
        }

        private void discardLink(Link link, Response answer) {
            link.close();
            retryOrFail(
                    answer instanceof Response.Refused refused
                            ? ApiError.of(refused)
                            : Links.noLeaderError());
        }

        private void send(Link link) {
            link.ask(request)
                    .thenAccept(
                            answer -> {
                                if (shouldCloseLink(answer) && link.isIdle()) {
                                    link.close();
                                }
                                leaderVersion = link.version();
                                onResponse(answer);
                            });
        }

        /**
         * Returns whether to close the link. A link is closed when its session has ended, because
         * it would still count toward the caller's connection quota. It is also closed when a
         * request without a session is refused, so that the next request reconnects and the leader
         * checks the credentials again.
         */
        private boolean shouldCloseLink(Response answer) {
            return answer instanceof Response.SessionClosed
                    || (answer instanceof Response.Refused refused
                            && (session == null || refused.code() == ErrorCode.SESSION_EXPIRED));
        }

        private void onResponse(Response answer) {
            if (answer instanceof Response.Refused refused) {
                onRefused(refused);
            } else if (answer instanceof Response.NotLeader) {
                retryOrFail(Links.noLeaderError());
            } else if (answer instanceof Response.Unknown) {
                mayHaveTakenEffect = !(request instanceof Request.Inspection);
                retryOrFail(Links.noLeaderError());
            } else {
                result.complete(answer);
            }
        }

        private void onRefused(Response.Refused refused) {
            if (refused.code() == ErrorCode.BUSY
                    || refused.code() == ErrorCode.UNSUPPORTED_VERSION) {
                retryOrFail(ApiError.of(refused));
            } else if (refused.code() == ErrorCode.DENIED && !caller.isUser()) {
                result.completeExceptionally(
                        new ApiError(ApiError.Code.UNAUTHENTICATED, refused.message()));
            } else {
                result.completeExceptionally(ApiError.of(refused));
            }
        }

        /**
         * Retries after a transient error until the timeout, and otherwise fails the request. The
         * outcome is reported as unknown if an earlier attempt may have taken effect.
         */
        private void retryOrFail(ApiError error) {
            boolean isTransient = error.is(ApiError.Code.NO_LEADER) || error.is(ErrorCode.BUSY);
            if (isTransient && platform.nanoTime() - beganNanos < RETRY_TIMEOUT_NANOS) {
                schedule(this::attempt, retryMillis);
                retryMillis = Math.min(MAX_RETRY_MILLIS, retryMillis + retryMillis / 4);
            } else {
                result.completeExceptionally(mayHaveTakenEffect ? error.asUnknownOutcome() : error);
            }
        }
    }
}
