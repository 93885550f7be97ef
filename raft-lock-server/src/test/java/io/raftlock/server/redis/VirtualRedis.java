package io.raftlock.server.redis;

import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;
import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.gateway.GatewayPlatform;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The Redis port's locks, without RESP and on any platform. */
public final class VirtualRedis {
    private static final RedisCaller CALLER = new RedisCaller("host", null);

    private final Upstreams upstreams;

    public VirtualRedis(GatewayPlatform platform, GatewayNode node) {
        upstreams = new Upstreams(node, platform, 10_000, 1);
    }

    /** Runs RAFTLOCK.ACQUIRE. Returns the token, or 0 for nil and for errors. */
    public CompletableFuture<Long> acquire(
            LockName name,
            String value,
            long ttlMillis,
            long waitMillis,
            CompletableFuture<Boolean> hungUp) {
        QueuedAcquire acquire =
                new QueuedAcquire(
                        upstreams,
                        KeyNames.DEFAULT,
                        List.of(
                                "RAFTLOCK.ACQUIRE",
                                name.value(),
                                value,
                                Long.toString(ttlMillis),
                                Long.toString(waitMillis)));
        CompletableFuture<Void> _ = hungUp.thenRun(acquire::abandon);
        return acquire.run(CALLER, () -> {})
                .thenApply(
                        reply ->
                                reply instanceof Reply.Array pair
                                        ? ((Reply.Int) pair.elements().get(0)).value()
                                        : 0L)
                .exceptionally(VirtualRedis::expected);
    }

    /** Deletes the key if it has this value. Returns 1 if it did. */
    public CompletableFuture<Long> release(LockName name, String value) {
        KeyTransaction.Test isOwn =
                new KeyTransaction.Test(0, KeyTransaction.Check.VALUE_IS, Words.toValue(value), 0);
        KeyTransaction.Step delete =
                new KeyTransaction.Step(
                        new KeyTransaction.Guard(1, 0),
                        new KeyTransaction.Change(
                                0, KeyTransaction.Action.DELETE, KeyTransaction.NO_VALUE, 0));
        return upstreams
                .of(CALLER)
                .transact(new KeyTransaction(List.of(name), List.of(isOwn), List.of(delete), false))
                .thenApply(KeyResult::trueTests)
                .exceptionally(VirtualRedis::expected);
    }

    private static long expected(Throwable failure) {
        if (failure.getCause() instanceof Refusal || failure.getCause() instanceof UnknownOutcome) {
            return 0;
        }
        throw new AssertionError(failure);
    }
}
