package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.Lender;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** While the cluster is out of reach, threads of one client can exclude each other without it. */
class LocalHoldsTest extends SimulatedClient {
    private static final AcquireOptions LOCAL =
            AcquireOptions.defaults().whenUnavailable(UnavailablePolicy.LOCAL);

    /** Of the client, after which an outage is known. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private void beginOutage() {
        cluster.killAll();
        CompletableFuture<LockGrant> unused = client.lock("other").acquireAsync();
        loop.advance(TIMEOUT.plusSeconds(1));
    }

    private void endOutage() {
        for (int node = 0; node < 3; node++) {
            cluster.restart(node);
        }
        cluster.elect(1);
        loop.advance(Duration.ofSeconds(3));
    }

    private FutureTask<Void> startLocking(Caller thread) throws InterruptedException {
        return thread.begin(() -> lock.lockWith(LOCAL));
    }

    @Test
    void threadsExcludeEachOtherAndTheClustersLockWaitsForThem() throws Exception {
        beginOutage();
        try (Caller a = new Caller(loop);
                Caller b = new Caller(loop)) {
            a.finish(startLocking(a));
            a.run(() -> lock.lockWith(LOCAL));
            assertThat(a.call(lock::holdCount)).isEqualTo(2);
            assertThatThrownBy(() -> a.call(lock::fencingToken))
                    .hasCauseInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("held only within this client");
            FutureTask<Void> second = startLocking(b);
            a.run(lock::unlock);
            assertThat(second).isNotDone();
            a.run(lock::unlock);
            b.finish(second);

            endOutage();
            CompletableFuture<LockGrant> real = lock.acquireAsync();
            loop.advance(Duration.ofSeconds(1));
            assertThat(real).isNotDone();
            assertThat(server.isHeld("k")).isFalse();
            b.run(lock::unlock);
            loop.advance(Duration.ofSeconds(1));
            assertThat(valueOf(real).token().value()).isPositive();
        }
    }

    @Test
    void aTryReportsALocalHoldAsHeldAndNotAsAnOutage() throws Exception {
        beginOutage();
        try (Caller a = new Caller(loop);
                Caller b = new Caller(loop)) {
            a.finish(startLocking(a));
            assertThat(b.finishNow(b.start(() -> lock.tryLock(Duration.ZERO, LOCAL)))).isFalse();
            assertThat(b.call(() -> lock.tryLock(Duration.ofSeconds(1), LOCAL.failIfUnavailable())))
                    .isFalse();

            endOutage();
            assertThat(b.finishNow(b.start(() -> lock.tryLock()))).isFalse();
            a.run(lock::unlock);
            assertThat(b.call(() -> lock.tryLock())).isTrue();
        }
    }

    @Test
    void aThreadThatMayRelyOnTheClustersLockIsNotJoined() throws Exception {
        try (Caller a = new Caller(loop);
                Caller b = new Caller(loop)) {
            a.run(lock::lock);
            beginOutage();
            assertThatThrownBy(() -> b.finish(startLocking(b)))
                    .as("the lease is live")
                    .hasCauseInstanceOf(ClusterUnavailableException.class);
            loop.advance(TTL);
            assertThatThrownBy(() -> b.finish(startLocking(b)))
                    .as("the thread has not been told of its loss")
                    .hasCauseInstanceOf(ClusterUnavailableException.class);
            assertThat(a.call(lock::isHeldByCurrentThread)).isFalse();
            b.finish(startLocking(b));
            assertThat(b.call(lock::isHeldByCurrentThread)).isTrue();
        }
    }

    @Test
    void aLocalHoldEndsInItsTime() throws Exception {
        beginOutage();
        try (Caller a = new Caller(loop);
                Caller b = new Caller(loop)) {
            a.run(() -> lock.lockWith(LOCAL.maxHold(Duration.ofSeconds(2))));
            a.run(() -> lock.extend(Duration.ofSeconds(5)));
            FutureTask<Void> second = startLocking(b);
            loop.advance(Duration.ofSeconds(4));
            assertThat(second).isNotDone();
            loop.advance(Duration.ofSeconds(1));
            assertThatThrownBy(() -> b.finishNow(second))
                    .as("the first thread has not been told")
                    .hasCauseInstanceOf(ClusterUnavailableException.class);
            assertThatThrownBy(() -> a.run(lock::unlock))
                    .hasCauseInstanceOf(LockLostException.class);
            b.finish(startLocking(b));
        }
    }

    @Test
    void aTakeUpNeverFallsBackToALocalLock() throws Exception {
        try (Caller a = new Caller(loop)) {
            DetachedHold detached = a.call(() -> lock.acquire().detach(Duration.ofHours(1)));
            beginOutage();
            assertThatThrownBy(() -> a.call(() -> client.takeUp(detached, LOCAL)))
                    .hasCauseInstanceOf(ClusterUnavailableException.class);

            endOutage();
            LockGrant grant = a.call(() -> client.takeUp(detached, LOCAL)).orElseThrow();
            assertThat(grant.token().value()).isPositive();
        }
    }

    @Test
    void onlyThreadsCanHoldSingleLocksLocally() {
        assertThatIllegalArgumentException().isThrownBy(() -> lock.acquireAsync(LOCAL));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.lockSet("a", "b").lockWith(LOCAL));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder().whenUnavailable(UnavailablePolicy.LOCAL));
    }

    @Test
    void aHoldThatIsReleasedBeforeItsTimerStartsIsNotLost() {
        List<String> told = new ArrayList<>();
        Lender lender =
                new Lender() {
                    @Override
                    public boolean isLeaseLive(long nowNanos) {
                        return true;
                    }

                    @Override
                    public long leaseLeftNanos(long nowNanos) {
                        return Long.MAX_VALUE;
                    }

                    @Override
                    public LossReason leaseEnd() {
                        return LossReason.CLIENT_CLOSED;
                    }

                    @Override
                    public String explanation(LossReason lost) {
                        return "";
                    }

                    @Override
                    public void holdEnded(Hold hold, LossReason reason) {
                        told.add(reason.name());
                    }
                };
        Hold hold =
                new Hold(new LockRequest(new LockName("k"), 1, 0, ""), 0, null, loop, lender, null);
        assertThat(hold.startRelease()).isTrue();
        loop.execute(hold::startTimer);
        loop.settle();
        assertThat(told).isEmpty();
    }
}
