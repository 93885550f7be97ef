package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** A client's later calls follow a release that it has not waited for, whatever delays it. */
class AsyncReleaseOrderTest extends SimulatedClient {
    private static final Duration DELAY = Duration.ofMillis(300);
    private static final Duration LONG = Duration.ofSeconds(8);
    private static final AcquireOptions HANDED_OFF =
            AcquireOptions.defaults().cacheFor(TTL).localHandOff(4, TTL);

    /** Why releases take effect later than the requests that follow them. */
    enum Setback {
        OVERLOAD,
        LOST,
        NEW_CONNECTION,
        NEW_LEADER
    }

    @Override
    RaftLockClient.Builder builder() {
        // A lost release is repeated within six seconds.
        return super.builder().asyncRelease(true).requestTimeout(LONG);
    }

    private void delayReleases(Setback setback) {
        if (setback == Setback.OVERLOAD) {
            cluster.putsOff(Request.Release.class);
        } else {
            cluster.requestArrives = request -> !(request instanceof Request.Release);
        }
        cluster.schedule(() -> recoverFrom(setback), DELAY.toNanos());
    }

    private void recoverFrom(Setback setback) {
        cluster.answersInstead = request -> null;
        cluster.requestArrives = request -> true;
        switch (setback) {
            case NEW_CONNECTION -> cluster.cutConnections();
            case NEW_LEADER -> cluster.elect(1);
            case OVERLOAD, LOST -> {}
        }
    }

    /** The thread takes the lock and unlocks it, but the cluster does not learn of that yet. */
    private void unlockLate(DistributedLock held, Setback setback) throws Exception {
        thread.run(held::lock);
        delayReleases(setback);
        thread.finishNow(thread.begin(held::unlock));
    }

    private void releaseLate(LockGrant grant, Setback setback) {
        delayReleases(setback);
        grant.release();
    }

    private <T> T await(CompletableFuture<T> future) {
        loop.advance(LONG);
        return valueOf(future);
    }

    @ParameterizedTest
    @EnumSource
    void theSameThreadLocksAgain(Setback setback) throws Exception {
        unlockLate(lock, setback);
        assertThat(thread.call(() -> lock.tryLock())).isTrue();
        assertThat(server.isHeldBy(session(), "k")).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void aTryOfAnotherOwnerFindsTheLockFree(Setback setback) throws Exception {
        unlockLate(lock, setback);
        assertThat(await(lock.tryAcquireAsync(Duration.ZERO))).isPresent();
    }

    @ParameterizedTest
    @EnumSource
    void aSetThatOverlapsIsFree(Setback setback) throws Exception {
        unlockLate(client.lockSet("j", "k"), setback);
        assertThat(thread.call(() -> client.lockSet("k", "l").tryLock())).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void permitsAreFree(Setback setback) {
        DistributedSemaphore semaphore = client.semaphore("k", 2);
        releaseLate(await(semaphore.acquireAsync(2, AcquireOptions.defaults())), setback);
        assertThat(await(semaphore.tryAcquireAsync(1, Duration.ZERO, AcquireOptions.defaults())))
                .isPresent();
    }

    @ParameterizedTest
    @EnumSource
    void theNameCanBeUsedAsAnotherKind(Setback setback) {
        releaseLate(grant(), setback);
        assertThat(
                        await(client.semaphore("k", 2).acquireAsync(1, AcquireOptions.defaults()))
                                .isHeld())
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void queriesFindTheLockFree(Setback setback) throws Exception {
        LockGrant grant = grant();
        releaseLate(grant, setback);
        assertThat(thread.call(() -> client.validate("k", grant.token())))
                .isEqualTo(TokenStatus.STALE);
    }

    @Test
    void aSemaphoreCountsThePermitsAsAvailable() throws Exception {
        DistributedSemaphore semaphore = client.semaphore("k", 2);
        releaseLate(await(semaphore.acquireAsync(2, AcquireOptions.defaults())), Setback.OVERLOAD);
        assertThat(thread.call(semaphore::availablePermits)).isEqualTo(2);
    }

    @Test
    void aLatchOpensOnlyAfterTheRelease() throws Exception {
        releaseLate(grant(), Setback.OVERLOAD);
        assertThat(thread.call(() -> client.latch("done", 1).countDown(1))).isZero();
        assertThat(server.isHeld("k")).isFalse();
    }

    @Test
    void aDetachFollowsTheRelease() throws Exception {
        LockGrant other = grant(client.lock("other"));
        releaseLate(grant(), Setback.OVERLOAD);
        thread.call(() -> other.detach(TTL));
        assertThat(server.isHeld("k")).isFalse();
        assertThat(server.isHeld("other")).isTrue();
    }

    @Test
    void aPingDoesNotWait() throws Exception {
        releaseLate(grant(), Setback.LOST);
        assertThat(thread.call(() -> client.ping(TTL))).isLessThan(DELAY);
    }

    @Test
    void aCommandThatTimesOutBehindAReleaseIsNeverSent() throws Exception {
        LockGrant grant = grant();
        cluster.putsOff(Request.Release.class);
        grant.release();
        assertThatThrownBy(() -> thread.call(() -> client.latch("done", 1).countDown(1)))
                .hasCauseInstanceOf(ClusterUnavailableException.class);
        cluster.answersInstead = request -> null;
        loop.advance(LONG);
        assertThat(server.isHeld("k")).isFalse();
        assertThat(cluster.count(Request.CountDown.class)).isZero();
    }

    @Test
    void aFormerReaderDoesNotPassAWaitingWriterAsAnUpgrade() throws Exception {
        DistributedReadWriteLock both = client.readWriteLock("k");
        thread.run(both.readLock()::lock);
        CompletableFuture<LockGrant> first =
                newClient(2).readWriteLock("k").writeLock().acquireAsync();
        loop.advance(Duration.ofSeconds(1));
        delayReleases(Setback.OVERLOAD);
        thread.run(both.readLock()::unlock);
        FutureTask<Void> second = thread.begin(both.writeLock()::lock);
        LockGrant writer = await(first);
        assertThat(server.waiters("k")).isEqualTo(1);
        writer.release();
        thread.finish(second);
    }

    @Test
    void aFormerWriterDoesNotPassAWaitingWriterAsADowngrade() throws Exception {
        DistributedReadWriteLock both = client.readWriteLock("k");
        thread.run(both.writeLock()::lock);
        CompletableFuture<LockGrant> first =
                newClient(2).readWriteLock("k").writeLock().acquireAsync();
        loop.advance(Duration.ofSeconds(1));
        delayReleases(Setback.OVERLOAD);
        thread.run(both.writeLock()::unlock);
        assertThat(thread.call(() -> both.readLock().tryLock())).isFalse();
        assertThat(await(first).isHeld()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void aReleasedLockClosesNoCycleForItsThread(Setback setback) throws Exception {
        RaftLockClient other = newClient(2);
        AcquireOptions owner = AcquireOptions.defaults().owner("other");
        thread.run(lock::lock);
        LockGrant second = await(other.lock("second").acquireAsync(owner));
        CompletableFuture<LockGrant> waiting = other.lock("k").acquireAsync(owner);
        loop.advance(ROUND_TRIP);
        delayReleases(setback);
        thread.run(lock::unlock);
        FutureTask<Void> next = thread.begin(client.lock("second")::lock);
        assertThat(await(waiting).isHeld()).isTrue();
        second.release();
        thread.finish(next);
    }

    @ParameterizedTest
    @EnumSource
    void aReleasedLockClosesNoCycleForAnotherClient(Setback setback) throws Exception {
        RaftLockClient other = newClient(2);
        AcquireOptions owner = AcquireOptions.defaults().owner("other");
        LockGrant second = await(other.lock("second").acquireAsync(owner));
        unlockLate(lock, setback);
        FutureTask<Void> next = thread.begin(client.lock("second")::lock);
        loop.advance(ROUND_TRIP.multipliedBy(2));
        assertThat(await(other.lock("k").acquireAsync(owner)).isHeld()).isTrue();
        second.release();
        thread.finish(next);
    }

    @Test
    void aRealDeadlockBehindAReleaseIsStillRefused() throws Exception {
        RaftLockClient other = newClient(2);
        AcquireOptions owner = AcquireOptions.defaults().owner("other");
        await(other.lock("second").acquireAsync(owner));
        thread.run(client.lock("first")::lock);
        other.lock("first").acquireAsync(owner);
        thread.run(lock::lock);
        thread.run(lock::unlock);
        assertThatThrownBy(() -> thread.run(client.lock("second")::lock))
                .cause()
                .satisfies(Failures.refusedWith(RefusalCode.DEADLOCK));
    }

    /** The cluster answers the repeated try with its first outcome, after it has released. */
    @Test
    void aRefusalFromBeforeTheReleaseIsNotBelievedWhenItIsRepeated() {
        LockGrant grant = grant();
        cluster.responseArrives = (response, push) -> !(response instanceof Response.Refused);
        releaseLate(grant, Setback.NEW_CONNECTION);
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(Duration.ZERO);
        loop.advance(ROUND_TRIP);
        cluster.responseArrives = (response, push) -> true;
        assertThat(await(tried)).isPresent();
    }

    @Test
    void aTimedTryBehindItsOwnReleaseDoesNotCallTheLockTaken() {
        releaseLate(grant(), Setback.OVERLOAD);
        CompletableFuture<Optional<LockGrant>> tried =
                lock.tryAcquireAsync(
                        DELAY.dividedBy(3), AcquireOptions.defaults().failIfUnavailable());
        loop.advance(LONG);
        assertThat(failureOf(tried)).isInstanceOf(ClusterUnavailableException.class);
        assertFree("after the cancel");
    }

    @Test
    void aTimedTryInALocalQueueBehindItsOwnReleaseDoesNotCallTheLockTaken() {
        releaseLate(grant(), Setback.OVERLOAD);
        CompletableFuture<Optional<LockGrant>> tried =
                lock.tryAcquireAsync(DELAY.dividedBy(3), HANDED_OFF.failIfUnavailable());
        CompletableFuture<LockGrant> patient = lock.acquireAsync(HANDED_OFF);
        assertThat(await(patient).isHeld()).isTrue();
        assertThat(failureOf(tried)).isInstanceOf(ClusterUnavailableException.class);
    }

    @Test
    void theReleaseOfAnotherLockDoesNotHideThatALockIsTaken() {
        server.strangerLocks("taken");
        releaseLate(grant(), Setback.OVERLOAD);
        AcquireOptions options = AcquireOptions.defaults().failIfUnavailable();
        assertThat(await(client.lock("taken").tryAcquireAsync(DELAY.dividedBy(3), options)))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aLocalQueueGetsANameThatWasReleasedAsAnotherKind(Setback setback) {
        releaseLate(grant(client.readWriteLock("k").readLock()), setback);
        assertThat(await(lock.acquireAsync(HANDED_OFF)).isHeld()).isTrue();
    }

    @Test
    void aLockThatIsReallyTakenCostsOneTry() {
        LockGrant grant = grant();
        server.strangerLocks("k");
        cluster.received.clear();
        grant.release();
        assertThat(await(lock.tryAcquireAsync(Duration.ZERO))).isEmpty();
        assertThat(cluster.count(Request.Acquire.class)).isEqualTo(1);
    }

    @Test
    void aCallThatIsCancelledBehindAReleaseIsNotSentAgain() {
        releaseLate(grant(), Setback.OVERLOAD);
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(Duration.ZERO);
        loop.advance(ROUND_TRIP.multipliedBy(2));
        tried.cancel(false);
        loop.advance(LONG);
        assertThat(cluster.count(Request.Acquire.class)).isEqualTo(2);
        assertFree("after the cancel");
    }

    @Test
    void aCallThatWaitsForAReleaseGoesOnInTheNextSession() {
        releaseLate(grant(), Setback.LOST);
        CompletableFuture<Optional<LockGrant>> tried = lock.tryAcquireAsync(Duration.ZERO);
        loop.advance(ROUND_TRIP.multipliedBy(2));
        server.expire(session());
        assertThat(await(tried)).isPresent();
    }
}
