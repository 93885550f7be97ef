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
import java.util.function.LongSupplier;

/**
 * Sends the requests of one caller to the leader, and repeats each under its number until it is
 * answered, so that it takes effect once. Futures fail with a {@link Refusal} or an {@link
 * UnknownOutcome}.
 */
final class Upstream implements LeaderSession.Owner {
    static final String NO_LEADER =
            "this node cannot reach a leader: try again, or use another node";

    /** For how long a request is held. Less than the 5 s after which common clients give up. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /**
     * Added for an attempt in flight, whose response may turn an unknown outcome into a known one.
     */
    private static final long LAST_ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int MAX_NUMBERS = ProtocolLimits.MAX_UNANSWERED_REQUESTS / 2;
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int KEEP_ALIVES_PER_TTL = 10;

    /** Makes a request once it has its number. */
    interface Numbering {
        Request request(SessionId session, long number, long answeredUpTo);
    }

    /** What a request needs if the session ends, or no answer comes. */
    enum Kind {
        /** It changes nothing, so it can always be refused. */
        READ,
        /** It moves to the next session, unless it may have taken effect. */
        WRITE,
        /** Its effect ends with the session. */
        OF_SESSION,
        /** Nobody waits for it, so it is repeated for as long as the session lives. */
        CLEAN_UP
    }

    private final class Call {
        final Kind kind;

        /** Null if it only waits for the session. */
        final @Nullable Numbering numbering;

        final long beganNanos = clockNanos.getAsLong();
        final CompletableFuture<Response> result = new CompletableFuture<>();
        long number;
        long dueNanos = beganNanos;
        boolean isOut;
        boolean mayBeDone;
        String problem = "";

        Call(Kind kind, @Nullable Numbering numbering) {
            this.kind = kind;
            this.numbering = numbering;
        }

        boolean movesToNextSession() {
            return kind == Kind.READ || (kind == Kind.WRITE && !mayBeDone);
        }
    }

    private final LongSupplier clockNanos;
    private final LeaderSession session;
    private final InternalLimits limits;
    private final long keepAliveNanos;
    private final Set<Call> calls = new LinkedHashSet<>();
    private final TreeSet<Long> unanswered = new TreeSet<>();

    /** By the number of their acquires. Completed with whether the lock was granted. */
    private final Map<Long, CompletableFuture<Boolean>> waits = new LinkedHashMap<>();

    private long lastNumber;
    private long usedNanos;
    private long keptAliveNanos;
    private long connectNanos;
    private long unattachedSinceNanos;

    Upstream(LeaderSession.Route route, RedisCaller caller, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        limits = route.platform().limits();
        usedNanos = clockNanos.getAsLong();
        keptAliveNanos = usedNanos;
        connectNanos = usedNanos;
        unattachedSinceNanos = usedNanos;
        session = new LeaderSession(route, caller, this);
        keepAliveNanos = TimeUnit.MILLISECONDS.toNanos(route.ttlMillis()) / KEEP_ALIVES_PER_TTL;
    }

    /** Completes when the leader has accepted the caller's credentials. */
    CompletableFuture<Response> authenticate() {
        return start(new Call(Kind.READ, null));
    }

    CompletableFuture<KeyResult> transact(KeyTransaction transaction) {
        return ask(
                        transaction.steps().isEmpty() ? Kind.READ : Kind.WRITE,
                        (id, number, upTo) -> new Request.Transact(id, number, upTo, transaction))
                .thenApply(answer -> ((Response.Transacted) answer).result());
    }

    CompletableFuture<List<KeyVersion>> readVersions(List<LockName> names) {
        return ask(Kind.READ, (id, number, upTo) -> new Request.ReadVersions(id, names))
                .thenApply(answer -> ((Response.Versions) answer).versions());
    }

    CompletableFuture<Response> ask(Kind kind, Numbering numbering) {
        return start(new Call(kind, numbering));
    }

    private CompletableFuture<Response> start(Call call) {
        usedNanos = call.beganNanos;
        calls.add(call);
        if (session.attachedId() == null) {
            connect(call.beganNanos);
        } else {
            send(call);
        }
        return call.result;
    }

    /** Completes the future when that acquire no longer waits. */
    void watch(long number, CompletableFuture<Boolean> isGranted) {
        if (!isGranted.isDone() && waits.putIfAbsent(number, isGranted) == null) {
            CompletableFuture<Boolean> unused =
                    isGranted.whenComplete((granted, failure) -> waits.remove(number));
        }
    }

    /** Ends a wait or its hold. If the leader refuses that, the whole session ends. */
    void cancel(SessionId of, long acquire) {
        if (session.is(of)) {
            CompletableFuture<Response> unused =
                    ask(
                                    Kind.CLEAN_UP,
                                    (id, number, upTo) ->
                                            new Request.CancelAcquire(id, number, upTo, acquire))
                            .whenComplete(
                                    (answer, failure) -> {
                                        if (failure != null && session.is(of)) {
                                            session.abandon();
                                        }
                                    });
        }
    }

    /** Ends all waits and holds of the session. Keys stay. */
    void abandon() {
        session.abandon();
    }

    /** Fails all waits, whose owners then cancel them. */
    void failWaits(Refusal why) {
        List.copyOf(waits.values()).forEach(wait -> wait.completeExceptionally(why));
    }

    /** Whether it has nothing to do. */
    boolean isIdle() {
        return calls.isEmpty() && waits.isEmpty();
    }

    /** Does what is due, and returns whether it is still needed. */
    boolean tick(long nowNanos) {
        if (!isIdle()) {
            usedNanos = nowNanos;
        } else if (!session.isOpen() || nowNanos - usedNanos > IDLE_NANOS) {
            session.abandon();
            return false;
        }
        connect(nowNanos);
        if (nowNanos - keptAliveNanos > keepAliveNanos) {
            keepAlive();
        }
        for (Call call : List.copyOf(calls)) {
            long limitNanos = PATIENCE_NANOS + (call.isOut ? LAST_ATTEMPT_NANOS : 0);
            if (nowNanos - call.beganNanos > limitNanos && call.kind != Kind.CLEAN_UP) {
                String why = call.problem.isEmpty() ? session.problem() : call.problem;
                giveUp(call, new Refusal("TRYAGAIN " + why));
            } else if (nowNanos - call.dueNanos >= 0) {
                send(call);
            }
        }
        return true;
    }

    private void connect(long nowNanos) {
        if (session.attachedId() != null) {
            unattachedSinceNanos = nowNanos;
            session.connect();
        } else if (nowNanos - connectNanos >= 0) {
            connectNanos = nowNanos + pauseAfter(nowNanos - unattachedSinceNanos);
            session.connect();
        }
    }

    /** Returns a pause that grows with the time that has been spent in vain. */
    private static long pauseAfter(long nanos) {
        return Math.max(FIRST_PAUSE_NANOS, Math.min(LONGEST_PAUSE_NANOS, nanos / 4));
    }

    private void keepAlive() {
        keptAliveNanos = clockNanos.getAsLong();
        // An acquire that the leader has not seen yet would count as gone.
        limits.pages(
                        waits.keySet().stream()
                                .filter(number -> !unanswered.contains(number))
                                .toList())
                .forEach(session::keepAlive);
    }

    private void send(Call call) {
        SessionId id = session.attachedId();
        if (id == null || call.isOut || call.result.isDone()) {
            return;
        }
        if (call.numbering == null) {
            forget(call);
            call.result.complete(new Response.Attached(id));
            return;
        }
        if (call.number == 0) {
            if (lastNumber - answeredUpTo() >= MAX_NUMBERS) {
                call.problem = "too many commands from this host are waiting for the leader";
                return;
            }
            call.number = ++lastNumber;
            unanswered.add(call.number);
        }
        call.isOut = true;
        Request request = call.numbering.request(id, call.number, answeredUpTo());
        CompletableFuture<Void> unused =
                session.ask(marked(call, request)).thenAccept(answer -> answered(call, answer));
    }

    /** A retry must go through the log, or it could find its own key and report it as held. */
    private Request marked(Call call, Request request) {
        return request instanceof Request.Transact transact
                        && !call.mayBeDone
                        && !transact.transaction().taken().isEmpty()
                        && session.leaderVersion() >= Request.Kind.FIRST_ATTEMPT.version()
                ? new Request.FirstAttempt(transact)
                : request;
    }

    private long answeredUpTo() {
        return unanswered.isEmpty() ? lastNumber : unanswered.first() - 1;
    }

    private void answered(Call call, Response answer) {
        call.isOut = false;
        if (call.result.isDone()) {
            return;
        }
        if (answer instanceof Response.Refused refused) {
            refused(call, refused);
        } else if (answer instanceof Response.NotLeader || answer instanceof Response.Unknown) {
            call.mayBeDone |= answer instanceof Response.Unknown;
            retry(call, NO_LEADER);
        } else {
            forget(call);
            call.result.complete(answer);
        }
    }

    private void retry(Call call, String problem) {
        long nowNanos = clockNanos.getAsLong();
        call.problem = problem;
        call.dueNanos = nowNanos + pauseAfter(nowNanos - call.beganNanos);
    }

    private void refused(Call call, Response.Refused refused) {
        if (refused.code() == ErrorCode.BUSY) {
            retry(call, refused.message());
        } else if (refused.code() == ErrorCode.SESSION_EXPIRED) {
            session.abandon();
        } else if (refused.code() == ErrorCode.UNSUPPORTED_VERSION) {
            giveUp(call, Refusal.byPolicy(refused.message()));
        } else {
            // This is the answer under its number, so no other attempt has had an effect.
            forget(call);
            call.result.completeExceptionally(refusalOf(refused));
        }
    }

    private static Refusal refusalOf(Response.Refused refused) {
        return new Refusal(
                (refused.code() == ErrorCode.DENIED ? "NOPERM " : Refusal.POLICY)
                        + refused.message());
    }

    /** Ends a call for a reason that says nothing about its earlier attempts. */
    private void giveUp(Call call, Refusal why) {
        forget(call);
        boolean isUnknown = call.kind == Kind.WRITE && (call.mayBeDone || call.isOut);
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
        Refusal ended = new Refusal("TRYAGAIN the session of this node has ended: try again");
        List<Call> lost = new ArrayList<>();
        for (Call call : calls) {
            if (!call.movesToNextSession()) {
                lost.add(call);
            }
            call.number = 0;
        }
        unanswered.clear();
        List<CompletableFuture<Boolean>> waiting = List.copyOf(waits.values());
        lost.forEach(call -> giveUp(call, ended));
        waiting.forEach(wait -> wait.completeExceptionally(ended));
    }

    @Override
    public void refused(Refusal why) {
        List.copyOf(calls).forEach(call -> giveUp(call, why));
    }

    @Override
    public void heard(Response news) {
        if (news instanceof Response.Granted granted) {
            endWait(granted.grant().number(), true);
        } else if (news instanceof Response.WaitRefused refused) {
            CompletableFuture<Boolean> wait = waits.get(refused.number());
            if (wait != null) {
                wait.completeExceptionally(refusalOf(refused.why()));
            }
        } else if (news instanceof Response.KeptAlive alive) {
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
