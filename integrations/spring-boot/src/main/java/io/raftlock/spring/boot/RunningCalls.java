package io.raftlock.spring.boot;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The calls of methods with {@link Locked} that have their lock. For use by any thread. */
final class RunningCalls {
    private final Set<CompletableFuture<Void>> calls = ConcurrentHashMap.newKeySet();

    /** Records a call until the result is closed. */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    LockedInterceptor.Scope enter() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        calls.add(ended);
        return () -> {
            calls.remove(ended);
            ended.complete(null);
        };
    }

    /** Waits for the calls that are running now, but not for later ones. */
    void await(Duration timeout) {
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
