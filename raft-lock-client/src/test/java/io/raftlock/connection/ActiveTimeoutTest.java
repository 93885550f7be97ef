package io.raftlock.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

class ActiveTimeoutTest {
    @Test
    void aStallOfAnyLengthUsesUpAtMostFiftyMilliseconds() {
        Queue<Runnable> timers = new ArrayDeque<>();
        List<Long> delayMillis = new ArrayList<>();
        AtomicBoolean hasExpired = new AtomicBoolean();
        ActiveTimeout _ =
                new ActiveTimeout(
                        (task, nanos) -> {
                            timers.add(task);
                            delayMillis.add(TimeUnit.NANOSECONDS.toMillis(nanos));
                            return () -> timers.remove(task);
                        },
                        Duration.ofMillis(120),
                        () -> hasExpired.set(true));

        timers.remove().run();
        timers.remove().run();
        assertThat(hasExpired).isFalse();
        timers.remove().run();

        assertThat(hasExpired).isTrue();
        assertThat(delayMillis).containsExactly(50L, 50L, 20L);
    }
}
