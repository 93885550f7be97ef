package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.Request;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** A client that is closed once its holders have ended. */
class ClosingTest extends SimulatedClient {
    private static final Duration LONGEST = Duration.ofSeconds(30);

    private Caller closer;

    @BeforeEach
    void startThread() {
        closer = new Caller(loop);
    }

    @AfterEach
    void endThread() throws InterruptedException {
        closer.close();
    }

    private FutureTask<Boolean> startClosing(Duration longest) throws InterruptedException {
        FutureTask<Boolean> closing =
                closer.start(
                        () -> {
                            client.close(longest);
                            return Thread.currentThread().isInterrupted();
                        });
        loop.advance(ROUND_TRIP);
        return closing;
    }

    @Test
    void theClientIsClosedWhenItsLastHolderHasReleased() throws Exception {
        LockGrant held = grant();
        FutureTask<Boolean> closing = startClosing(LONGEST);
        loop.advance(TTL.multipliedBy(2));
        assertThat(held.isHeld()).isTrue();
        assertThat(closing.isDone()).isFalse();
        CompletableFuture<Void> released = held.releaseAsync();
        closer.finish(closing);
        assertThat(released).isCompleted();
        assertThat(client.sessionState()).isEqualTo(SessionState.CLOSED);
        assertThat(cluster.count(Request.CloseSession.class)).isEqualTo(1);
        assertFree("after the last holder");
    }

    @Test
    void waitingAndLaterAcquiresFailAtOnce() throws Exception {
        LockGrant held = grant();
        server.strangerLocks("taken");
        CompletableFuture<LockGrant> waits = client.lock("taken").acquireAsync();
        loop.advance(ROUND_TRIP);
        FutureTask<Boolean> closing = startClosing(LONGEST);
        CompletableFuture<LockGrant> late = client.lock("free").acquireAsync();
        loop.advance(ROUND_TRIP);
        assertThat(failureOf(waits)).isExactlyInstanceOf(IllegalStateException.class);
        assertThat(failureOf(late)).isExactlyInstanceOf(IllegalStateException.class);
        assertThat(server.waiters("taken")).isZero();
        assertThat(held.isHeld()).isTrue();
        held.releaseAsync();
        closer.finish(closing);
    }

    @Test
    void aThreadThatHoldsTheLockCanReenterItUntilTheEnd() throws Exception {
        try (Caller holder = new Caller(loop)) {
            holder.run(lock::lock);
            FutureTask<Boolean> closing = startClosing(LONGEST);
            holder.run(lock::lock);
            holder.run(lock::unlock);
            assertThat(closing.isDone()).isFalse();
            holder.run(lock::unlock);
            closer.finish(closing);
        }
    }

    @Test
    void aHolderCanCountDownALatchUntilTheEnd() throws Exception {
        try (Caller holder = new Caller(loop)) {
            holder.run(lock::lock);
            FutureTask<Boolean> closing = startClosing(LONGEST);
            assertThat(holder.call(() -> client.latch("ready", 2).countDown())).isEqualTo(1);
            assertThat(closing.isDone()).isFalse();
            holder.run(lock::unlock);
            closer.finish(closing);
        }
    }

    @Test
    void anInterruptEndsTheWait() throws Exception {
        LockGrant held = grant();
        FutureTask<Boolean> closing = startClosing(LONGEST);
        closer.interrupt();
        assertThat(closer.finish(closing)).as("the flag stays").isTrue();
        assertThat(held.isHeld()).isFalse();
        loop.advance(PERIOD);
        assertThat(server.isHeld("k")).as("held until the session expires").isTrue();
    }

    @Test
    void anotherThreadCanCloseTheClientMeanwhile() throws Exception {
        LockGrant held = grant();
        FutureTask<Boolean> closing = startClosing(LONGEST);
        close(client);
        closer.finish(closing);
        assertThat(held.isHeld()).isFalse();
        assertThat(cluster.count(Request.CloseSession.class)).isEqualTo(1);
    }

    @Test
    void aReleaseMayWaitForTheNextLeader() throws Exception {
        LockGrant held = grant();
        cluster.elect(-1);
        CompletableFuture<Void> released = held.releaseAsync();
        FutureTask<Boolean> closing = startClosing(LONGEST);
        loop.advance(Duration.ofSeconds(4));
        assertThat(closing.isDone()).isFalse();
        cluster.elect(1);
        closer.finish(closing);
        assertThat(released).isCompleted();
    }

    @Test
    void closeWaitsForADetachWhoseRequestWasLost() throws Exception {
        LockGrant held = grant();
        try (Caller holder = new Caller(loop)) {
            cluster.requestArrives = request -> !(request instanceof Request.DetachHold);
            FutureTask<DetachedHold> detaching = holder.start(() -> held.detach(LONGEST));
            loop.advance(ROUND_TRIP);
            cluster.requestArrives = request -> true;
            cluster.cutConnections();
            closer.run(client::close);
            assertThat(holder.finish(detaching)).isNotNull();
        }
        assertThat(server.isHeld("k")).as("the lock is reserved").isTrue();
    }

    @Test
    void aDetachThatNeverArrivesFailsAlthoughTheSessionIsClosed() throws Exception {
        LockGrant held = grant();
        cluster.requestArrives = request -> !(request instanceof Request.DetachHold);
        try (Caller holder = new Caller(loop)) {
            FutureTask<DetachedHold> detaching = holder.start(() -> held.detach(LONGEST));
            closer.run(client::close);
            assertThatThrownBy(() -> holder.finish(detaching))
                    .cause()
                    .isInstanceOfSatisfying(
                            LockLostException.class,
                            lost -> assertThat(lost.reason()).isEqualTo(LossReason.CLIENT_CLOSED));
        }
        assertFree("after the session was closed");
    }

    @Test
    void aReleaseThatNeverArrivesSucceedsWhenTheSessionIsClosed() throws Exception {
        LockGrant held = grant();
        cluster.requestArrives = request -> !(request instanceof Request.Release);
        CompletableFuture<Void> released = held.releaseAsync();
        closer.run(client::close);
        assertThat(released).isCompleted();
        cluster.requestArrives = request -> true;
        assertFree("after the session was closed");
    }

    @Test
    void aClientWithoutHoldsIsClosedAtOnce() throws Exception {
        openSession();
        closer.finish(startClosing(LONGEST));
        closer.finish(startClosing(LONGEST));
        closer.run(client::close);
        RaftLockClient unused = newClient(3);
        closer.run(() -> unused.close(Duration.ofSeconds(Long.MAX_VALUE)));
        closer.run(() -> newClient(4).close(Duration.ofSeconds(-1)));
    }
}
