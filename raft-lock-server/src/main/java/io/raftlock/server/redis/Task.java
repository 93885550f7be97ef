package io.raftlock.server.redis;

import io.raftlock.protocol.LockName;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A parsed command that has not started.
 *
 * @param keys the keys that the command uses. Earlier commands of the same connection that use any
 *     of these keys must complete first
 * @param isExclusive whether the command waits for all earlier commands and blocks all later ones
 * @param work runs the command, and may throw a {@link Refusal}
 * @param refusalReply converts a refusal to a reply
 * @param planBytes the heap that the command's {@link Plan} takes, if it has one
 */
record Task(
        List<LockName> keys,
        boolean isExclusive,
        Supplier<CompletableFuture<Reply>> work,
        Function<Refusal, Reply> refusalReply,
        long planBytes) {
    Task(List<LockName> keys, boolean isExclusive, Supplier<CompletableFuture<Reply>> work) {
        this(keys, isExclusive, work, Refusal::reply, 0);
    }

    Task withRefusalReply(Function<Refusal, Reply> newRefusalReply) {
        return new Task(keys, isExclusive, work, newRefusalReply, planBytes);
    }

    boolean needsLeader() {
        return isExclusive || !keys.isEmpty();
    }

    static Task done(Reply reply) {
        return new Task(List.of(), false, () -> CompletableFuture.completedFuture(reply));
    }

    static Task failed(RuntimeException failure) {
        return new Task(List.of(), false, () -> CompletableFuture.failedFuture(failure));
    }

    static Task exclusive(Supplier<CompletableFuture<Reply>> work) {
        return new Task(List.of(), true, work);
    }
}
