package io.raftlock.server.redis;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyVersion;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Sends the requests of one caller to the leader, and retries each with the same request number
 * until it is answered, so that it takes effect once. Futures fail with a {@link Refusal} or an
 * {@link UnknownOutcome}.
 */
final class Upstream implements LeaderSession.Owner {
    static final String NO_LEADER =
            "this node cannot reach a leader: try again, or use another node";

    /** How long a request is retried. Less than the 5 s after which common clients give up. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(4);

    /**
     * Extra time for an attempt in flight, whose response may turn an unknown outcome into a known
     * one.
     */
    private static final long IN_FLIGHT_EXTENSION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int MAX_OUTSTANDING_NUMBERS = ProtocolLimits.MAX_UNANSWERED_REQUESTS / 2;
    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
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

    /** One request and the state of its retries. */
    private final class Call {
        final Kind kind;

        /**
         * Builds the request. Null if the call only waits for the session to be attached, that is,
         * ready for requests.
         */
        final @Nullable RequestFactory factory;

        final long beganNanos = clockNanos.getAsLong();
        final CompletableFuture<Response> result = new CompletableFuture<>();
        long number;
        long nextAttemptNanos = beganNanos;
        boolean isInFlight;
        boolean mayHaveTakenEffect;

        /** Why the call has not succeeded yet, for the error reply if it times out. */
        String problem = "";

        /** Whether the request turns a hold into a key, which fails after a forced release. */
        boolean convertsHoldToKey;

        /** Whether the request may still be sent. An attempt in flight is awaited regardless. */
        BooleanSupplier maySend = () -> true;

        Call(Kind kind, @Nullable RequestFactory factory) {
            this.kind = kind;
            this.factory = factory;
        }

        boolean canRetryInNextSession() {
            return kind == Kind.READ || (kind == Kind.WRITE && !mayHaveTakenEffect);
        }
    }

    private final LongSupplier clockNanos;
    private final LeaderSession session;
    private final InternalLimits limits;
    private final long keepAliveIntervalNanos;
    private final Set<Call> calls = new LinkedHashSet<>();

    /** The numbers of the requests that still await a definite response. */
    private final TreeSet<Long> unanswered = new TreeSet<>();

    /**
     * The queued acquires by request number. Each future completes with whether the lock was
     * granted.
     */
    private final Map<Long, CompletableFuture<Boolean>> waits = new LinkedHashMap<>();

    private long lastNumber;
    private long lastUsedNanos;
    private long lastKeepAliveNanos;
    private long nextConnectNanos;
    private long detachedSinceNanos;

    Upstream(LeaderSession.Context context, RedisCaller caller, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        limits = context.platform().limits();
        lastUsedNanos = clockNanos.getAsLong();
        lastKeepAliveNanos = lastUsedNanos;
        nextConnectNanos = lastUsedNanos;
        detachedSinceNanos = lastUsedNanos;
        session = new LeaderSession(context, caller, this);
        keepAliveIntervalNanos =
                TimeUnit.MILLISECONDS.toNanos(context.ttlMillis()) / KEEP_ALIVES_PER_TTL;
    }

    /** Completes when the leader has accepted the caller's credentials. */
    CompletableFuture<Response> authenticate() {
        return start(new Call(Kind.READ, null));
    }

    CompletableFuture<KeyResult> transact(KeyTransaction transaction) {
        return transact(transaction, () -> true);
    }

    /** Runs a transaction, but starts no attempt once {@code maySend} is false. */
    CompletableFuture<KeyResult> transact(KeyTransaction transaction, BooleanSupplier maySend) {
        Call call =
                new Call(
                        transaction.steps().isEmpty() ? Kind.READ : Kind.WRITE,
                        (id, number, answeredUpTo) ->
                                new Request.Transact(id, number, answeredUpTo, transaction));
        call.maySend = maySend;
        for (KeyTransaction.Step step : transaction.steps()) {
            call.convertsHoldToKey |= step.change().action() == KeyTransaction.Action.ADOPT;
        }
        return start(call).thenApply(answer -> ((Response.Transacted) answer).result());
    }

    CompletableFuture<List<KeyVersion>> readVersions(List<LockName> names) {
        return ask(Kind.READ, (id, number, answeredUpTo) -> new Request.ReadVersions(id, names))
                .thenApply(answer -> ((Response.Versions) answer).versions());
    }

    CompletableFuture<Response> ask(Kind kind, RequestFactory factory) {
        return start(new Call(kind, factory));
    }

    private CompletableFuture<Response> start(Call call) {
        lastUsedNanos = call.beganNanos;
        calls.add(call);
        if (session.attachedId() == null) {
            connect(call.beganNanos);
        } else {
            send(call);
        }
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
        if (session.hasId(sessionId)) {
            ask(
                            Kind.CLEAN_UP,
                            (id, number, answeredUpTo) ->
                                    new Request.CancelAcquire(
                                            id, number, answeredUpTo, acquireNumber))
                    .whenComplete(
                            (answer, failure) -> {
                                if (failure != null && session.hasId(sessionId)) {
                                    session.abandon();
                                }
                            });
        }
    }

    /** Ends all waits and holds of the session. Keys are not affected. */
    void abandon() {
        session.abandon();
    }

    /** Fails the futures of all queued acquires. Each {@link QueuedAcquire} then cancels itself. */
    void failWaits(Refusal why) {
        List.copyOf(waits.values()).forEach(wait -> wait.completeExceptionally(why));
    }

    boolean isIdle() {
        return calls.isEmpty() && waits.isEmpty();
    }

    /**
     * Processes keep-alives, retries and timeouts, and returns whether this upstream is still
     * needed.
     */
    boolean tick(long nowNanos) {
        if (!isIdle()) {
            lastUsedNanos = nowNanos;
        } else if (!session.isOpen() || nowNanos - lastUsedNanos > IDLE_TIMEOUT_NANOS) {
            session.abandon();
            return false;
        }
        connect(nowNanos);
        if (nowNanos - lastKeepAliveNanos > keepAliveIntervalNanos) {
            keepAlive();
        }
        for (Call call : List.copyOf(calls)) {
            long limitNanos = TIMEOUT_NANOS + (call.isInFlight ? IN_FLIGHT_EXTENSION_NANOS : 0);
            if (nowNanos - call.beganNanos > limitNanos && call.kind != Kind.CLEAN_UP) {
                timeOut(call);
            } else if (nowNanos - call.nextAttemptNanos >= 0) {
                send(call);
            }
        }
        return true;
    }

    private void timeOut(Call call) {
        String why = call.problem.isEmpty() ? session.problem() : call.problem;
        giveUp(call, new Refusal("TRYAGAIN " + why));
    }

    private void connect(long nowNanos) {
        if (session.attachedId() != null) {
            detachedSinceNanos = nowNanos;
            session.connect();
        } else if (nowNanos - nextConnectNanos >= 0) {
            nextConnectNanos = nowNanos + backoffNanos(nowNanos - detachedSinceNanos);
            session.connect();
        }
    }

    /** Returns a backoff that grows with the time already spent retrying. */
    private static long backoffNanos(long elapsedNanos) {
        return Math.max(MIN_BACKOFF_NANOS, Math.min(MAX_BACKOFF_NANOS, elapsedNanos / 4));
    }

    /**
     * Renews the session and asks for the state of its queued acquires, using several keep-alives
     * if their numbers do not fit into one.
     */
    private void keepAlive() {
        lastKeepAliveNanos = clockNanos.getAsLong();
        // Skip unanswered acquires: the leader may not have seen them yet, and would report them as
        // gone.
        limits.pages(
                        waits.keySet().stream()
                                .filter(number -> !unanswered.contains(number))
                                .toList())
                .forEach(session::keepAlive);
    }

    private void send(Call call) {
        if (!call.isInFlight && !call.maySend.getAsBoolean()) {
            timeOut(call);
        }
        SessionId id = session.attachedId();
        if (id == null || call.isInFlight || call.result.isDone()) {
            return;
        }
        if (call.factory == null) {
            forget(call);
            call.result.complete(new Response.Attached(id));
            return;
        }
        if (call.number == 0) {
            if (lastNumber - answeredUpTo() >= MAX_OUTSTANDING_NUMBERS) {
                call.problem = "too many commands from this host are waiting for the leader";
                return;
            }
            call.number = ++lastNumber;
            unanswered.add(call.number);
        }
        call.isInFlight = true;
        Request request = call.factory.request(id, call.number, answeredUpTo());
        session.ask(markIfFirstAttempt(call, request))
                .thenAccept(answer -> onResponse(call, answer));
    }

    /**
     * Marks a request that creates keys as a first attempt, if no earlier attempt can have taken
     * effect. The leader may answer a first attempt without a log entry. A retry must go through
     * the log, or it could find the key that an earlier attempt set and report that key as held by
     * someone else.
     */
    private Request markIfFirstAttempt(Call call, Request request) {
        return request instanceof Request.Transact transact
                        && !call.mayHaveTakenEffect
                        && mayCreateKeys(transact.transaction())
                        && session.leaderVersion() >= Request.Kind.FIRST_ATTEMPT.version()
                ? new Request.FirstAttempt(transact)
                : request;
    }

    private static boolean mayCreateKeys(KeyTransaction transaction) {
        List<LockName> keysToCreate = transaction.taken();
        return !keysToCreate.isEmpty();
    }

    /** Returns the highest request number up to which no request awaits a response. */
    private long answeredUpTo() {
        return unanswered.isEmpty() ? lastNumber : unanswered.first() - 1;
    }

    private void onResponse(Call call, Response answer) {
        call.isInFlight = false;
        if (call.result.isDone()) {
            return;
        }
        if (answer instanceof Response.Refused refused) {
            onCallRefused(call, refused);
        } else if (answer instanceof Response.NotLeader || answer instanceof Response.Unknown) {
            call.mayHaveTakenEffect |= answer instanceof Response.Unknown;
            retry(call, NO_LEADER);
        } else {
            forget(call);
            call.result.complete(answer);
        }
    }

    private void retry(Call call, String problem) {
        long nowNanos = clockNanos.getAsLong();
        call.problem = problem;
        call.nextAttemptNanos = nowNanos + backoffNanos(nowNanos - call.beganNanos);
    }

    private void onCallRefused(Call call, Response.Refused refused) {
        if (refused.code() == ErrorCode.BUSY) {
            retry(call, refused.message());
        } else if (refused.code() == ErrorCode.SESSION_EXPIRED) {
            session.abandon();
        } else if (refused.code() == ErrorCode.UNSUPPORTED_VERSION) {
            giveUp(call, Refusal.byPolicy(refused.message()));
        } else if (refused.code() == ErrorCode.NOT_HOLDER && call.convertsHoldToKey) {
            forget(call);
            call.result.completeExceptionally(
                    new Refusal("TRYAGAIN the lock was lost just after it was granted: try again"));
        } else {
            // Attempts with the same request number get the same result, so this refusal means
            // that no earlier attempt took effect either.
            forget(call);
            call.result.completeExceptionally(refusalOf(refused));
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

    /**
     * Fails a call without a definite result from the leader. A write that may have taken effect
     * fails with {@link UnknownOutcome} instead of the given refusal.
     */
    private void giveUp(Call call, Refusal why) {
        forget(call);
        boolean isUnknown = call.kind == Kind.WRITE && (call.mayHaveTakenEffect || call.isInFlight);
        call.result.completeExceptionally(isUnknown ? new UnknownOutcome() : why);
    }

    private void forget(Call call) {
        calls.remove(call);
        unanswered.remove(call.number);
    }

    @Override
    public void attached() {
        List.copyOf(calls).forEach(this::send);
        if (!waits.isEmpty()) {
            keepAlive();
        }
    }

    @Override
    public void ended() {
        Refusal refusal = new Refusal("TRYAGAIN the session of this node has ended: try again");
        List<Call> failedCalls = new ArrayList<>();
        for (Call call : calls) {
            if (!call.canRetryInNextSession()) {
                failedCalls.add(call);
            }
            call.number = 0;
        }
        unanswered.clear();
        List<CompletableFuture<Boolean>> pendingWaits = List.copyOf(waits.values());
        failedCalls.forEach(call -> giveUp(call, refusal));
        pendingWaits.forEach(wait -> wait.completeExceptionally(refusal));
    }

    @Override
    public void refused(Refusal why) {
        List.copyOf(calls).forEach(call -> giveUp(call, why));
    }

    @Override
    public void received(Response message) {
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
        }
    }

    private void endWait(long number, boolean isGranted) {
        CompletableFuture<Boolean> wait = waits.get(number);
        if (wait != null) {
            wait.complete(isGranted);
        }
    }
}
