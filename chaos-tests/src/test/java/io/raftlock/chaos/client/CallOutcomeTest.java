package io.raftlock.chaos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.chaos.history.Event.Result;
import io.raftlock.client.RaftLockClient;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

class CallOutcomeTest {
    @Test
    void anAcquireThatWasGivenUpHasNoLastingEffect() {
        assertThat(CallOutcome.ofAcquire(new CancellationException()).result())
                .isEqualTo(Result.FAIL);
        assertThat(CallOutcome.ofAcquire(new InterruptedException()).result())
                .isEqualTo(Result.FAIL);
        assertThat(CallOutcome.ofAcquire(wrapped(new TimeoutException())))
                .isEqualTo(CallOutcome.fail("TimeoutException"));
    }

    @Test
    void whatTheClosingOfTheClientEndedIsNotKnown() {
        IllegalStateException closed = new IllegalStateException("closed");
        assertThat(CallOutcome.ofAcquire(wrapped(closed))).isEqualTo(CallOutcome.info("closed"));
        assertThat(CallOutcome.ofRelease(closed)).isEqualTo(CallOutcome.info("closed"));
    }

    @Test
    void aClusterThatIsNotReachedTookNothing() {
        try (RaftLockClient client =
                RaftLockClient.builder()
                        .endpoints("127.0.0.1:1")
                        .requestTimeout(Duration.ofMillis(50))
                        .build()) {
            assertThatThrownBy(() -> client.lock("a").tryLock())
                    .satisfies(
                            thrown ->
                                    assertThat(CallOutcome.ofAcquire(thrown))
                                            .isEqualTo(
                                                    CallOutcome.fail(
                                                            "ClusterUnavailableException")));
            assertThatThrownBy(() -> client.lock(""))
                    .satisfies(
                            thrown ->
                                    assertThat(CallOutcome.ofAcquire(thrown))
                                            .isEqualTo(CallOutcome.fail("INVALID_NAME")));
        }
    }

    @Test
    void whatNoCallEndsWithIsNotTakenForAnOutcome() {
        assertThatThrownBy(() -> CallOutcome.ofAcquire(new NullPointerException()))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> CallOutcome.ofRelease(new IllegalMonitorStateException()))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void onlyAnAcquireCanAskForTooManyPermits() {
        assertThat(CallOutcome.ofAcquire(wrapped(new IllegalArgumentException())))
                .isEqualTo(CallOutcome.fail("TOO_MANY_PERMITS"));
        assertThatThrownBy(() -> CallOutcome.ofCommand(new IllegalArgumentException()))
                .isInstanceOf(IllegalStateException.class);
    }

    private static Throwable wrapped(Throwable cause) {
        return new ExecutionException(new CompletionException(cause));
    }
}
