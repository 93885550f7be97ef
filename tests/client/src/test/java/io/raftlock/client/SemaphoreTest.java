package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Permits that clients share. */
class SemaphoreTest extends SimulatedClient {
    private static final AcquireOptions OPTIONS = AcquireOptions.defaults();
    private static final Duration MOMENT = ROUND_TRIP.multipliedBy(20);

    private DistributedSemaphore three;

    @BeforeEach
    void start() {
        three = client.semaphore("s", 3);
        openSession();
    }

    private <T> CompletableFuture<T> afterAMoment(CompletableFuture<T> future) {
        loop.advance(MOMENT);
        return future;
    }

    @Test
    void grantsShareThePermitsAndNobodyOvertakes() {
        LockGrant one = valueOf(afterAMoment(three.acquireAsync()));
        LockGrant two = valueOf(afterAMoment(three.acquireAsync(2, OPTIONS)));
        CompletableFuture<LockGrant> many = afterAMoment(three.acquireAsync(2, OPTIONS));
        CompletableFuture<LockGrant> few = afterAMoment(three.acquireAsync());
        one.releaseAsync();
        loop.advance(MOMENT);
        assertThat(many).isNotDone();
        assertThat(few).isNotDone();
        two.releaseAsync();
        loop.advance(MOMENT);
        assertThat(valueOf(many).isHeld()).isTrue();
        assertThat(valueOf(few).isHeld()).isTrue();
        CompletableFuture<Optional<LockGrant>> tried =
                three.tryAcquireAsync(1, Duration.ZERO, OPTIONS);
        assertThat(valueOf(afterAMoment(tried))).isEmpty();
    }

    @Test
    void callersMayBlock() throws Exception {
        LockGrant all = thread.call(() -> three.acquire(3));
        assertThat(all.lockName()).isEqualTo("s");
        assertThat(thread.call(() -> three.tryAcquire(Duration.ZERO))).isEmpty();
        thread.run(all::release);
        assertThat(thread.call(() -> three.tryAcquire(3, MOMENT))).isPresent();
        assertThat(thread.call(() -> client.semaphore("t", 1).acquire()).isHeld()).isTrue();
    }

    @Test
    void anotherNumberOfPermitsIsRefusedClearly() {
        three.acquireAsync();
        CompletableFuture<LockGrant> refused =
                afterAMoment(newClient(2).semaphore("s", 4).acquireAsync());
        loop.advance(Duration.ofSeconds(1));
        assertThat(failureOf(refused))
                .isInstanceOf(LockRefusedException.class)
                .hasMessageContaining("same number of permits everywhere");
    }

    @Test
    void onlyThePermitsThatCanExistAreAskedFor() {
        for (int wrong : new int[] {0, 1_000_001}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> three.acquire(wrong))
                    .withMessageContaining("has 3 permits");
        }
        for (int wrong : new int[] {0, 1_000_001}) {
            assertThatIllegalArgumentException().isThrownBy(() -> client.semaphore("s", wrong));
        }
        assertThat(three).hasToString("DistributedSemaphore[s, 3 permits]");
        assertThat(three.name()).isEqualTo("s");
    }
}
