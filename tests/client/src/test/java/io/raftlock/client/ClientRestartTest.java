package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An Error on the loop costs a client its locks and its open calls, but not its life. */
class ClientRestartTest extends SimulatedClient {
    private CompletableFuture<LockGrant> failInAnAcquire() {
        cluster.extraNanos =
                request -> {
                    cluster.extraNanos = sent -> 0;
                    throw new OutOfMemoryError("thrown by a test");
                };
        CompletableFuture<LockGrant> broken = client.lock("broken").acquireAsync();
        loop.settle();
        return broken;
    }

    @Test
    void holdersHearAtOnceAndOthersWaitForTheSessionToExpire() {
        LockGrant grant = grant();
        assertThat(failureOf(failInAnAcquire()))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasRootCauseInstanceOf(OutOfMemoryError.class);
        assertThat(grant.lost()).isCompletedWithValue(LossReason.SESSION_EXPIRED);
        assertThat(events).containsExactly("lost SESSION_EXPIRED");
        assertThatThrownBy(grant::release)
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("OutOfMemoryError");

        assertThat(grant(client.lock("other")).isHeld()).isTrue();
        assertThat(server.isHeld("k")).isTrue();
        loop.advance(TTL);
        assertFree("after the TTL");
    }

    @Test
    void waitingCallsEnd() {
        grant(newClient(2).lock("k"));
        CompletableFuture<LockGrant> waiting = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(1));
        assertThat(failInAnAcquire()).isCompletedExceptionally();
        assertThat(failureOf(waiting)).hasMessageContaining("an internal error of the client");
    }

    @Test
    void observersGoOn() {
        List<Boolean> hasLeader = new ArrayList<>();
        try (LeaderElection.Observation observation =
                client.election("election").observe(leader -> hasLeader.add(leader.isPresent()))) {
            openSession();
            assertThat(failInAnAcquire()).isCompletedExceptionally();
            grant(client.lock("election"));
            loop.advance(Duration.ofSeconds(2));
            assertThat(hasLeader).as("%s", observation).containsExactly(false, true);
        }
    }

    @Test
    void aLocalHoldStillExcludesOtherCallers() throws Exception {
        cluster.responseArrives = (response, push) -> false;
        thread.call(
                () -> {
                    lock.lockWith(
                            AcquireOptions.defaults().whenUnavailable(UnavailablePolicy.LOCAL));
                    return true;
                });
        cluster.responseArrives = (response, push) -> true;
        loop.advance(TTL);
        assertThat(failInAnAcquire()).isCompletedExceptionally();
        CompletableFuture<LockGrant> next = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(1));
        assertThat(next).isNotDone();
        thread.call(
                () -> {
                    lock.unlock();
                    return true;
                });
        loop.advance(Duration.ofSeconds(1));
        assertThat(next).isCompleted();
    }
}
