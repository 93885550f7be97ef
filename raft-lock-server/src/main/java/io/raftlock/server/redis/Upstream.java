package io.raftlock.server.redis;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyVersion;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.gateway.LeaderCall;
import io.raftlock.server.gateway.Link;
import io.raftlock.server.lock.KeyLimits;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The session of one caller of the Redis port. It owns no keys, and only provides the caller's
 * rights, quotas and request numbers. A request keeps its number through all attempts, so that it
 * takes effect once. Futures fail with a {@link Refusal} or an {@link UnknownOutcome}.
 */
final class Upstream extends Link {
    /** How long a request is retried. Less than the 5 s after which common clients give up. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final int MAX_OUTSTANDING_NUMBERS = ProtocolLimits.MAX_UNANSWERED_REQUESTS / 2;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int KEEP_ALIVES_PER_TTL = 10;

    /** Builds a request once its number has been assigned. */
    interface RequestFactory {
        Request request(SessionId session, long number, long answeredUpTo);
    }

    /**
     * The kind of request, which decides what happens if the session ends or no response arrives.
     */
    enum Kind {
        /**
         * A request that changes nothing, so it is safe to report as refused even without a
         * response.
         */
        READ,
        /** A request that is retried in the next session, unless it may have taken effect. */
        WRITE,
        /** A request whose effect ends with the session, so it is not retried in the next one. */
        SESSION_SCOPED,
        /**
         * A request that no caller is waiting for, so it is retried for as long as the session
         * lives.
         */
        CLEAN_UP
    }

    private final GatewayPlatform platform;
    private final RedisCaller caller;
    private final long ttlMillis;

    /** The numbers of the requests that still await a definite response. */
    private final TreeSet<Long> unanswered = new TreeSet<>();

    /**
     * The queued acquires by request number. Each future completes with whether the lock was
     * granted.
     */
    private final Map<Long, CompletableFuture<Boolean>> waits = new LinkedHashMap<>();

    private long lastNumber;
    private long lastKeepAliveNanos;
    private SessionSecret secret = newSecret();
    private @Nullable SessionId session;

    Upstream(GatewayPlatform platform, RedisCaller caller, long ttlMillis) {
        super(platform, caller, IDLE_TIMEOUT_NANOS);
        this.platform = platform;
        this.caller = caller;
        this.ttlMillis = ttlMillis;
        lastKeepAliveNanos = platform.nanoTime();
    }

    private static SessionSecret newSecret() {
        return new SessionSecret(RANDOM.nextLong(), RANDOM.nextLong());
    }

    /** Completes when the leader has accepted the caller's credentials. */
    CompletableFuture<Response> authenticate() {
        return start(new Call(Kind.READ, null, /* isKeepAlive= */ true));
    }

    CompletableFuture<KeyResult> transact(KeyTransaction transaction) {
        return transact(transaction, () -> true);
    }

    /** Runs a transaction, but starts no attempt once {@code maySend} is false. */
    CompletableFuture<KeyResult> transact(KeyTransaction transaction, BooleanSupplier maySend) {
        List<KeyTransaction.Step> steps = transaction.steps();
        boolean onlyRenews = !steps.isEmpty();
        boolean adopts = false;
        for (KeyTransaction.Step step : steps) {
            KeyTransaction.Action action = step.change().action();
            onlyRenews &=
                    action == KeyTransaction.Action.EXPIRE
                            || action == KeyTransaction.Action.PROLONG;
            adopts |= action == KeyTransaction.Action.ADOPT;
        }
        Call call =
                new Call(
                        steps.isEmpty() ? Kind.READ : Kind.WRITE,
                        (id, number, answeredUpTo) ->
                                new Request.Transact(id, number, answeredUpTo, transaction),
                        onlyRenews);
        call.maySend = maySend;
        call.convertsHoldToKey = adopts;
        return start(call).thenApply(answer -> ((Response.Transacted) answer).result());
    }

    CompletableFuture<List<KeyVersion>> readVersions(List<LockName> names) {
        return ask(Kind.READ, (id, number, answeredUpTo) -> new Request.ReadVersions(id, names))
                .thenApply(answer -> ((Response.Versions) answer).versions());
    }

    CompletableFuture<Response> ask(Kind kind, RequestFactory factory) {
        return start(new Call(kind, factory, /* isKeepAlive= */ false));
    }

    private CompletableFuture<Response> start(Call call) {
        submit(call);
        return call.result;
    }

    /** Registers a future to complete when the acquire with this number leaves the queue. */
    void registerWait(long number, CompletableFuture<Boolean> isGranted) {
        if (!isGranted.isDone() && waits.putIfAbsent(number, isGranted) == null) {
            isGranted.whenComplete((granted, failure) -> waits.remove(number));
        }
    }

    /**
     * Cancels an acquire, or releases its hold. If the leader refuses, the whole session is
     * abandoned.
     */
    void cancel(SessionId sessionId, long acquireNumber) {
        if (sessionId.equals(session)) {
            ask(
                            Kind.CLEAN_UP,
                            (id, number, answeredUpTo) ->
                                    new Request.CancelAcquire(
                                            id, number, answeredUpTo, acquireNumber))
                    .whenComplete(
                            (answer, failure) -> {
                                if (failure != null && sessionId.equals(session)) {
                                    close();
                                }
                            });
        }
    }

    /** Ends the session, and with it all waits and holds. Keys are not affected. */
    @Override
    public void close() {
        if (session != null) {
            sendNow(new Request.CloseSession(session, secret), closed -> {});
        }
        session = null;
        secret = newSecret();
        disconnect();
        unanswered.clear();
        Refusal refusal = new Refusal("TRYAGAIN the session of this node has ended: try again");
        for (LeaderCall each : calls()) {
            Call call = (Call) each;
            call.number = 0;
            if (call.kind != Kind.READ && (call.kind != Kind.WRITE || call.mayHaveTakenEffect())) {
                call.giveUp(refusal);
            }
        }
        failWaits(refusal);
    }

    /** Fails the futures of all queued acquires. Each {@link QueuedAcquire} then cancels itself. */
    void failWaits(Refusal why) {
        List.copyOf(waits.values()).forEach(wait -> wait.completeExceptionally(why));
    }

    @Override
    protected boolean isWaiting() {
        return !waits.isEmpty();
    }

    /** An idle session that is left to expire would count as a crashed client. */
    @Override
    protected boolean isNeeded() {
        return session != null || !isIdle();
    }

    @Override
    public boolean tick(long nowNanos) {
        if (nowNanos - lastKeepAliveNanos
                > TimeUnit.MILLISECONDS.toNanos(ttlMillis) / KEEP_ALIVES_PER_TTL) {
            keepAlive();
        }
        return super.tick(nowNanos);
    }

    /** Renews the session, and asks for the state of its queued acquires. */
    private void keepAlive() {
        lastKeepAliveNanos = platform.nanoTime();
        SessionId id = session;
        // The leader may not have seen an unanswered acquire yet, and would report it as gone.
        List<Long> numbers =
                waits.keySet().stream().filter(number -> !unanswered.contains(number)).toList();
        if (id != null) {
            platform.limits()
                    .pages(numbers)
                    .forEach(page -> sendNow(new Request.KeepAlive(id, page), this::pushed));
        }
    }

    @Override
    protected Request opening() {
        return session == null
                ? new Request.OpenSession(
                        secret,
                        ttlMillis,
                        new ClientMetadata(KeyLimits.CLIENT_NAME, caller.host(), 0))
                : new Request.Attach(session, secret);
    }

    @Override
    protected void opened(Response response) {
        if (response instanceof Response.SessionOpened opened) {
            session = opened.session();
        }
        if (isWaiting()) {
            keepAlive();
        }
    }

    @Override
    protected void refused(Response.Refused refused, boolean isOfOpening) {
        close();
        if (refused.code() != ErrorCode.SESSION_EXPIRED) {
            String denial =
                    caller.login() == null
                            ? "NOAUTH Authentication required: send AUTH user secret"
                            : "WRONGPASS " + refused.message();
            Refusal why =
                    refused.code() == ErrorCode.DENIED
                            ? new Refusal(denial)
                            : Refusal.byPolicy(refused.message());
            calls().forEach(call -> ((Call) call).giveUp(why));
        }
    }

    @Override
    protected void pushed(Response message) {
        if (message instanceof Response.Granted granted) {
            endWait(granted.grant().number(), true);
        } else if (message instanceof Response.WaitRefused refused) {
            CompletableFuture<Boolean> wait = waits.get(refused.number());
            if (wait != null) {
                wait.completeExceptionally(refusalOf(refused.why()));
            }
        } else if (message instanceof Response.KeptAlive alive) {
            alive.grants().forEach(grant -> endWait(grant.number(), true));
            alive.gone().forEach(number -> endWait(number, false));
        } else if (message instanceof Response.SessionEnded || isExpiry(message)) {
            close();
        }
    }

    private static boolean isExpiry(Response response) {
        return response instanceof Response.Refused refused
                && refused.code() == ErrorCode.SESSION_EXPIRED;
    }

    private void endWait(long number, boolean isGranted) {
        CompletableFuture<Boolean> wait = waits.get(number);
        if (wait != null) {
            wait.complete(isGranted);
        }
    }

    private static Refusal refusalOf(Response.Refused refused) {
        // The limit is usually at its maximum already. The state machine's advice is part of the
        // replicated state, so rewording it there would make releases disagree.
        String message =
                refused.message()
                        .replace("raise redis.max-ttl", "raise redis.max-ttl if it is below 24h");
        return new Refusal(
                (refused.code() == ErrorCode.DENIED ? "NOPERM " : Refusal.POLICY) + message);
    }

    /** Returns the highest request number up to which no request awaits a response. */
    private long answeredUpTo() {
        return unanswered.isEmpty() ? lastNumber : unanswered.first() - 1;
    }

    private final class Call extends LeaderCall {
        final Kind kind;

        /** Null if the call only waits for the session to be attached. */
        final @Nullable RequestFactory factory;

        final CompletableFuture<Response> result = new CompletableFuture<>();
        long number;

        /** Whether the request turns a hold into a key, which fails after a forced release. */
        boolean convertsHoldToKey;

        BooleanSupplier maySend = () -> true;

        Call(Kind kind, @Nullable RequestFactory factory, boolean isKeepAlive) {
            super(kind == Kind.CLEAN_UP ? Long.MAX_VALUE : TIMEOUT_NANOS, isKeepAlive);
            this.kind = kind;
            this.factory = factory;
        }

        @Override
        protected boolean maySend() {
            return maySend.getAsBoolean();
        }

        /**
         * The leader may answer the first attempt to create a key without a log entry. A retry must
         * go through the log, or it could find the key that an earlier attempt has set, and report
         * it as held by someone else.
         */
        @Override
        protected @Nullable Request request() {
            SessionId id = Objects.requireNonNull(session);
            if (factory == null) {
                forget(this);
                result.complete(new Response.Attached(id));
                return null;
            }
            if (number == 0) {
                // The rest of the numbers are kept for renewals.
                if (lastNumber - answeredUpTo()
                        >= MAX_OUTSTANDING_NUMBERS
                                + (isKeepAlive ? MAX_OUTSTANDING_NUMBERS / 2 : 0)) {
                    return null;
                }
                number = ++lastNumber;
                unanswered.add(number);
            }
            Request request = factory.request(id, number, answeredUpTo());
            return request instanceof Request.Transact transact
                            && !mayHaveTakenEffect()
                            && !transact.transaction().taken().isEmpty()
                    ? new Request.FirstAttempt(transact)
                    : request;
        }

        /** All attempts get the same result, so after a refusal none has taken effect. */
        @Override
        protected void answered(Response response) {
            if (isExpiry(response)) {
                close();
                return;
            }
            forget(this);
            unanswered.remove(number);
            if (!(response instanceof Response.Refused refused)) {
                result.complete(response);
            } else if (refused.code() == ErrorCode.NOT_HOLDER && convertsHoldToKey) {
                result.completeExceptionally(
                        new Refusal(
                                "TRYAGAIN the lock was lost just after it was granted: try again"));
            } else if (refused.code() == ErrorCode.UNSUPPORTED_VERSION) {
                giveUp(refusalOf(refused));
            } else {
                result.completeExceptionally(refusalOf(refused));
            }
        }

        @Override
        protected void timedOut(Response.@Nullable Refused busy) {
            String otherwise =
                    isReady() && number == 0
                            ? "too many commands from this host are waiting for the leader"
                            : NO_LEADER;
            giveUp(new Refusal("TRYAGAIN " + (busy == null ? otherwise : busy.message())));
        }

        /** Fails with the refusal, or as unknown if this is a write that may have taken effect. */
        void giveUp(Refusal why) {
            forget(this);
            unanswered.remove(number);
            result.completeExceptionally(
                    kind == Kind.WRITE && mayHaveTakenEffect() ? new UnknownOutcome() : why);
        }
    }
}
