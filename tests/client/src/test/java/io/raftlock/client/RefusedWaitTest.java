package io.raftlock.client;

import static io.raftlock.client.Failures.refusedWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** Waits that the cluster ends, whether its push arrives or not. */
class RefusedWaitTest extends SimulatedClient {
    private static final Response.Refused TOO_MANY =
            new Response.Refused(ErrorCode.TOO_MANY_PERMITS, "it has 1");

    @BeforeEach
    void start() {
        openSession();
    }

    @AfterEach
    void stop() {
        close(client);
    }

    private long lastAcquire() {
        List<Request.Acquire> all = cluster.received(Request.Acquire.class);
        return all.get(all.size() - 1).number();
    }

    private void push(Response.Refused why) {
        cluster.push(session(), new Response.WaitRefused(lastAcquire(), why));
        loop.advance(ROUND_TRIP);
    }

    /** Keep-alives find the last wait gone, and new acquires get that refusal. */
    private void loseThePush(Response.Refused why) {
        List<Long> gone = List.of(lastAcquire());
        cluster.answersInstead =
                request -> {
                    if (request instanceof Request.KeepAlive) {
                        return new Response.KeptAlive(
                                server.clockMillis(), List.of(), gone, List.of());
                    }
                    return request instanceof Request.Acquire ? why : null;
                };
        loop.advance(PERIOD.plusSeconds(1));
    }

    private CompletableFuture<LockGrant> waitForTwoPermits() {
        DistributedSemaphore two = client.semaphore("s", 2);
        two.acquireAsync();
        CompletableFuture<LockGrant> waiter = two.acquireAsync(2, AcquireOptions.defaults());
        loop.advance(ROUND_TRIP);
        assertThat(waiter).isNotDone();
        return waiter;
    }

    @Test
    void aRefusalMayOvertakeTheAnswerThatTheAcquireWasQueued() {
        cluster.responseWaits = (response, push) -> response instanceof Response.Queued;
        CompletableFuture<LockGrant> waiter = waitForTwoPermits();
        push(TOO_MANY);
        cluster.letResponsesGo();
        loop.advance(PERIOD.plusSeconds(1));
        assertThat(failureOf(waiter))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("2 permits of the semaphore \"s\" cannot be acquired: it has 1");
        assertThat(cluster.received(Request.KeepAlive.class))
                .allMatch(each -> each.pending().isEmpty());
    }

    @Test
    void aWaiterForPermitsLearnsOfAMissedRefusalByAskingAgain() {
        CompletableFuture<LockGrant> waiter = waitForTwoPermits();
        loseThePush(TOO_MANY);
        assertThat(failureOf(waiter)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aLeaseThatMayHaveRunOutIsNotAskedForAgain() {
        DistributedSemaphore one = client.semaphore("s", 1);
        one.acquireAsync();
        CompletableFuture<LockGrant> waiter =
                one.acquireAsync(1, AcquireOptions.defaults().maxHold(Duration.ofMillis(300)));
        loop.advance(ROUND_TRIP);
        long asked = lastAcquire();
        loseThePush(null);
        assertThat(failureOf(waiter)).isInstanceOf(LockLostException.class);
        assertThat(lastAcquire()).isEqualTo(asked);
    }

    @Test
    void anOpenLatchIsAwaitedThoughALimitRefusesWaits() throws Exception {
        DistributedLatch latch = client.latch("import", 2);
        int[] remaining = {0};
        cluster.answersInstead =
                request -> {
                    if (request instanceof Request.CountDown) {
                        return new Response.Counted(remaining[0]);
                    }
                    return request instanceof Request.Acquire
                            ? new Response.Refused(ErrorCode.LIMIT_REACHED, "quota")
                            : null;
                };
        assertThat(thread.call(() -> latch.await(Duration.ofHours(1)))).isTrue();
        remaining[0] = 1;
        assertThatThrownBy(() -> thread.call(() -> latch.await(Duration.ofHours(1))))
                .hasStackTraceContaining("quota");
    }

    @Test
    void aWaiterForALockLearnsOfAMissedRefusalByAskingAgain() {
        server.strangerLocks("k");
        CompletableFuture<LockGrant> waiter = lock.acquireAsync();
        loop.advance(ROUND_TRIP);
        loseThePush(new Response.Refused(ErrorCode.DEADLOCK, "a cycle"));
        assertThat(failureOf(waiter))
                .isInstanceOf(LockRefusedException.class)
                .hasMessageContaining("a cycle");
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void awaitThrowsIfItsLatchEnds(boolean isTimed, boolean isPushLost) throws Exception {
        DistributedLatch latch = client.latch("import", 2);
        FutureTask<Boolean> waiter =
                thread.start(
                        () -> {
                            if (isTimed) {
                                return latch.await(Duration.ofHours(1));
                            }
                            latch.await();
                            return true;
                        });
        loop.advance(ROUND_TRIP);
        if (isPushLost) {
            loseThePush(null);
        } else {
            push(new Response.Refused(ErrorCode.CANCELLED, "deleted"));
        }
        assertThatThrownBy(() -> thread.finishNow(waiter))
                .cause()
                .hasMessageContaining("\"import\" was deleted")
                .satisfies(refusedWith(RefusalCode.CANCELLED));
    }
}
