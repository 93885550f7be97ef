package io.raftlock.server.redis;

import io.raftlock.protocol.LockName;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A command that has been understood, and has not begun.
 *
 * @param keys it begins when no earlier command of its connection uses one of them
 * @param runsAlone whether it waits for all earlier commands, and all later ones for it
 * @param work may also throw a {@link Refusal}
 */
record Task(List<LockName> keys, boolean runsAlone, Supplier<CompletableFuture<Reply>> work) {
    boolean needsLeader() {
        return runsAlone || !keys.isEmpty();
    }

    static Task done(Reply reply) {
        return new Task(List.of(), false, () -> CompletableFuture.completedFuture(reply));
    }

    static Task alone(Supplier<CompletableFuture<Reply>> work) {
        return new Task(List.of(), true, work);
    }
}
