package io.raftlock.bench.upgrade;

import io.raftlock.harness.host.Daemons;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** Runs blocking calls on threads of their own, as locks that belong to threads need. */
final class Threads {
    private Threads() {}

    static <T> CompletableFuture<T> start(Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Daemons.start(
                "caller",
                () -> {
                    try {
                        result.complete(task.call());
                    } catch (Exception | LinkageError e) {
                        result.completeExceptionally(e);
                    }
                });

        return result;
    }
}
