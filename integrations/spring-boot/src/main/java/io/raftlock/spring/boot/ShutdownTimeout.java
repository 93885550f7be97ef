package io.raftlock.spring.boot;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The time for which a shutdown may wait for lock holders. All waits share it, so a holder that
 * hangs costs it only once. Owned by the thread that closes the context.
 */
final class ShutdownTimeout {
    static final String PROPERTY = "spring.lifecycle.timeout-per-shutdown-phase";

    private final Duration total;
    private Duration spent = Duration.ZERO;

    ShutdownTimeout(Environment environment) {
        total =
                Binder.get(environment)
                        .bind(PROPERTY, Duration.class)
                        .orElse(Duration.ofSeconds(30));
    }

    Duration total() {
        return total;
    }

    Duration remaining() {
        return spent.compareTo(total) < 0 ? total.minus(spent) : Duration.ZERO;
    }

    /** Passes the remaining time to a wait, and deducts what that takes. */
    void spend(Consumer<Duration> wait) {
        long startNanos = System.nanoTime();
        wait.accept(remaining());
        spent = spent.plusNanos(System.nanoTime() - startNanos);
    }
}
