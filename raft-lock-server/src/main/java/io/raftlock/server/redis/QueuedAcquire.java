package io.raftlock.server.redis;

import static io.raftlock.protocol.KeyTransaction.NO_VALUE;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.KeyTransaction.Change;
import io.raftlock.protocol.KeyTransaction.Check;
import io.raftlock.protocol.KeyTransaction.Guard;
import io.raftlock.protocol.KeyTransaction.Step;
import io.raftlock.protocol.KeyTransaction.Test;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One {@code RAFTLOCK.ACQUIRE key value ttl wait} command. The command first tries to create the
 * key without waiting, which also validates the expiry. If the lock is held, the command joins the
 * lock's queue, using the session that this node keeps for the caller. Once granted, the hold is
 * converted into a Redis key.
 */
final class QueuedAcquire {
    private static final long MAX_WAIT_MILLIS = TimeUnit.DAYS.toMillis(1);

    /**
     * The condition that the key does not exist. It requires the transaction's first test (bit 0),
     * which checks for the key's existence, to fail.
     */
    private static final Guard IF_FREE = new Guard(/* ifTrue= */ 0, /* ifFalse= */ 1);

    private final Upstreams upstreams;
    private final LockName name;
    private final Bytes value;
    private final long ttlMillis;
    private final long waitMillis;

    /** Completes with whether the lock was granted. */
    private final CompletableFuture<Boolean> waitResult = new CompletableFuture<>();

    /** The request that joins the lock's queue, or null until it is sent. */
    private Request.@Nullable Acquire sentAcquire;

    /**
     * Parses the command.
     *
     * @throws Refusal if an argument is invalid
     */
    QueuedAcquire(Upstreams upstreams, KeyNames names, List<String> words) {
        Words.requireCount(words, 5, 5);
        this.upstreams = upstreams;
        name = names.lockNameOf(words.get(1));
        value = Words.toValue(words.get(2));
        ttlMillis = Words.integer(words.get(3));
        waitMillis = Words.integer(words.get(4));
        if (ttlMillis <= 0 || waitMillis < 0 || waitMillis > MAX_WAIT_MILLIS) {
            throw new Refusal(
                    "ERR RAFTLOCK.ACQUIRE takes a key, a value, an expiry of at least 1 ms, and a wait from 0 to %s ms"
                            .formatted(MAX_WAIT_MILLIS));
        }
    }

    /** Stops waiting, because the caller has disconnected or the wait is over. */
    void abandon() {
        waitResult.complete(false);
    }

    /**
     * Runs the command. The reply is the token and the remaining time, or nil if the lock was not
     * granted.
     *
     * @param onAccepted called once the leader has answered the first attempt, which shows that it
     *     accepts the caller's credentials
     */
    CompletableFuture<Reply> run(RedisCaller caller, Runnable onAccepted) {
        Upstream upstream = upstreams.of(caller);
        Future<?> timeout = upstreams.schedule(this::abandon, waitMillis);
        List<Test> existenceTest = List.of(new Test(0, Check.EXISTS, NO_VALUE, 0));
        return createKey(upstream, existenceTest, IF_FREE, Action.TAKE)
                .thenCompose(
                        reply -> {
                            onAccepted.run();
                            return reply.equals(Reply.NIL) && waitMillis > 0 && !waitResult.isDone()
                                    ? queue(upstream)
                                    : CompletableFuture.completedFuture(reply);
                        })
                .whenComplete((reply, failure) -> timeout.cancel(false));
    }

    private CompletableFuture<Reply> queue(Upstream upstream) {
        return upstream.ask(
                        Upstream.Kind.SESSION_SCOPED,
                        (session, number, answeredUpTo) ->
                                prepareAcquire(upstream, session, number, answeredUpTo))
                .thenCompose(
                        answer ->
                                answer instanceof Response.Granted
                                        ? CompletableFuture.completedFuture(true)
                                        : waitResult)
                .thenCompose(
                        isGranted ->
                                isGranted
                                        ? createKey(upstream, List.of(), Guard.ALWAYS, Action.ADOPT)
                                        : CompletableFuture.completedFuture(Reply.NIL))
                .whenComplete(
                        (reply, failure) -> {
                            abandon();
                            if (sentAcquire != null
                                    && (failure != null || reply.equals(Reply.NIL))) {
                                upstream.cancel(sentAcquire.session(), sentAcquire.number());
                            }
                        });
    }

    private Request.Numbered prepareAcquire(
            Upstream upstream, SessionId session, long number, long answeredUpTo) {
        upstream.registerWait(number, waitResult);
        // The request number doubles as the owner id, so each wait has a distinct owner.
        sentAcquire =
                new Request.Acquire(
                        session,
                        number,
                        answeredUpTo,
                        /* queue= */ true,
                        new LockRequest(name, number, /* maxHoldMillis= */ 0, "RAFTLOCK.ACQUIRE"));
        return sentAcquire;
    }

    /**
     * Creates the key if the test results satisfy the guard, and replies with nil otherwise.
     *
     * @param action {@code TAKE} to acquire a free lock, or {@code ADOPT} to convert the session's
     *     hold into the key
     */
    private CompletableFuture<Reply> createKey(
            Upstream upstream, List<Test> tests, Guard guard, Action action) {
        Step step = new Step(guard, new Change(0, action, value, ttlMillis));
        long sentNanos = upstreams.nanoTime();
        return upstream.transact(
                        new KeyTransaction(
                                List.of(name), tests, List.of(step), /* readsValues= */ false))
                .thenApply(
                        result ->
                                guard.admits(result.trueTests())
                                        ? grantReply(result, sentNanos)
                                        : Reply.NIL);
    }

    /**
     * Builds the reply to a grant. The key's remaining time is computed conservatively, as if its
     * TTL had started when the request to create it was first sent.
     */
    private Reply grantReply(KeyResult result, long sentNanos) {
        long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(upstreams.nanoTime() - sentNanos) + 1;
        return new Reply.Array(
                List.of(
                        new Reply.Int(result.keys().get(0).token()),
                        new Reply.Int(Math.max(0, ttlMillis - elapsedMillis))));
    }
}
