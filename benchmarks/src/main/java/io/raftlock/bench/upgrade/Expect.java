package io.raftlock.bench.upgrade;

import io.raftlock.bench.load.LoadFailure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Checks that end the run with a {@link LoadFailure}. */
final class Expect {
    /** For what must happen, however busy the machine is. */
    static final Duration BOUND = Duration.ofMinutes(2);

    private Expect() {}

    static void that(boolean condition, String expectation) {
        if (!condition) {
            throw new LoadFailure("expected that " + expectation);
        }
    }

    static <T> T completes(CompletableFuture<T> future, String expectation) {
        try {
            return future.copy().orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw new LoadFailure("expected that " + expectation, e);
        }
    }
}
