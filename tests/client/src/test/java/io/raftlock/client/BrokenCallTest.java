package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** The client's own work on the loop throws: the call that it was for fails, and no other. */
class BrokenCallTest extends SimulatedClient {

    /** As with a request that cannot be encoded. For errors, see {@link ClientRestartTest}. */
    private void breakAtNext(Class<? extends Request> kind) {
        cluster.extraNanos =
                request -> {
                    if (kind.isInstance(request)) {
                        cluster.extraNanos = sent -> 0;
                        throw new UnsupportedOperationException("thrown by a test");
                    }
                    return 0;
                };
    }

    private static void assertBroken(CompletableFuture<?> call, Class<?> failure) {
        assertThat(failureOf(call))
                .isInstanceOf(failure)
                .hasRootCauseInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void anAcquireThatCannotBeSentFailsAndTheNextGetsTheLock() {
        openSession();
        breakAtNext(Request.Acquire.class);
        CompletableFuture<LockGrant> broken = lock.acquireAsync();
        CompletableFuture<LockGrant> next = lock.acquireAsync();
        loop.advance(ROUND_TRIP);
        assertBroken(broken, IllegalStateException.class);
        valueOf(next).releaseAsync();
        loop.advance(ROUND_TRIP);
        assertFree("after an acquire that was not sent");
    }

    @Test
    void aCallForWhichNoSessionCanBeOpenedFailsAndTheNextHasOneOpened() throws Exception {
        // Connects, and opens none.
        assertThat(thread.call(() -> client.describe("k"))).isEmpty();
        breakAtNext(Request.OpenSession.class);
        CompletableFuture<LockGrant> broken = lock.acquireAsync();
        loop.settle();
        assertBroken(broken, IllegalStateException.class);
        CompletableFuture<LockGrant> next = lock.acquireAsync();
        loop.advance(TTL);
        valueOf(next).releaseAsync();
    }

    @Test
    void ofAReleaseThatCannotBeSentTheOutcomeIsUnknownAndTheLockIsFreedLater() {
        LockGrant grant = grant();
        breakAtNext(Request.Release.class);
        CompletableFuture<Void> broken = grant.releaseAsync();
        loop.advance(ROUND_TRIP);
        assertBroken(broken, OutcomeUnknownException.class);
        loop.advance(TTL);
        assertFree("by asking again");
    }

    @Test
    void aCallThatFindsNoWayToConnectFails() {
        boolean[] hasFailed = {false};
        RaftLockClient other =
                builder()
                        .build(
                                TestPlatform.of(
                                        loop,
                                        (address, listener) -> {
                                            if (hasFailed[0]) {
                                                return cluster.connect(address, listener);
                                            }
                                            hasFailed[0] = true;
                                            throw new UnsupportedOperationException(
                                                    "thrown by a test");
                                        },
                                        2));
        CompletableFuture<LockGrant> broken = other.lock("k").acquireAsync();
        loop.settle();
        assertBroken(broken, IllegalStateException.class);
        CompletableFuture<LockGrant> next = other.lock("k").acquireAsync();
        loop.advance(TTL);
        valueOf(next).releaseAsync();
    }

    @Test
    void aQuestionThatCannotBeSentFails() throws Exception {
        openSession();
        breakAtNext(Request.Describe.class);
        FutureTask<?> broken = thread.start(() -> client.describe("k"));
        assertThatThrownBy(() -> thread.finishNow(broken))
                .hasCauseInstanceOf(IllegalStateException.class)
                .hasRootCauseInstanceOf(UnsupportedOperationException.class);
    }
}
