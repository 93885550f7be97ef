package io.raftlock.harness.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

class AwaitTest {
    @Test
    void aValueIsReturnedAsSoonAsThereIsOne() {
        AtomicInteger polls = new AtomicInteger();
        int value =
                Await.value(
                        "the third poll",
                        Duration.ofMinutes(1),
                        () -> Optional.of(polls.incrementAndGet()).filter(count -> count == 3));
        assertThat(value).isEqualTo(3);
    }

    @Test
    void afterTheBoundTheMessageSaysWhatWasAwaited() {
        assertThatThrownBy(() -> Await.until("it rains", Duration.ofMillis(1), () -> false))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("not within 1 ms: it rains");
    }
}
