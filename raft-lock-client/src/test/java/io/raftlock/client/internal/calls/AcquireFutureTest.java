package io.raftlock.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

class AcquireFutureTest {
    @Test
    @Timeout(10)
    void aNegativeTimeoutDoesNotOverflowIntoALongWait() {
        Future<Integer> stage = new AcquireFuture<String>().thenApply(String::length);

        assertThatThrownBy(() -> stage.get(Long.MIN_VALUE, TimeUnit.SECONDS))
                .isInstanceOf(TimeoutException.class);
    }
}
