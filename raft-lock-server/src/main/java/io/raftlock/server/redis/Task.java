package io.raftlock.server.redis;

import io.raftlock.protocol.LockName;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A command that has been understood, and has not begun.
 *
 * @param keys it begins when no earlier command of its connection uses one of them
 * @param runsAlone whether it waits for all earlier commands, and all later ones for it
 * @param work may also throw a {@link Refusal}
 * @param refusalReply makes the reply to a refusal
 */
record Task(
        List<LockName> keys,
        boolean runsAlone,
        Supplier<CompletableFuture<Reply>> work,
        Function<Refusal, Reply> refusalReply) {
    Task(List<LockName> keys, boolean runsAlone, Supplier<CompletableFuture<Reply>> work) {
        this(keys, runsAlone, work, Refusal::reply);
    }

    Task withRefusalReply(Function<Refusal, Reply> other) {
        return new Task(keys, runsAlone, work, other);
    }

    boolean needsLeader() {
        return runsAlone || !keys.isEmpty();
    }

    static Task done(Reply reply) {
        return new Task(List.of(), false, () -> CompletableFuture.completedFuture(reply));
    }

    static Task failed(RuntimeException failure) {
        return new Task(List.of(), false, () -> CompletableFuture.failedFuture(failure));
    }

    static Task alone(Supplier<CompletableFuture<Reply>> work) {
        return new Task(List.of(), true, work);
    }
}
