package io.raftlock.client;

import static io.raftlock.client.Failures.lostBy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftlock.client.internal.session.AsyncReleases;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/** Which releases wait for the cluster, and what becomes of those that do not. */
class AsyncReleaseTest extends SimulatedClient {
    private static final AcquireOptions DEFAULTS = AcquireOptions.defaults();

    @RegisterExtension final CaughtLog log = new CaughtLog("session.AsyncReleases", Level.WARN);

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final List<String> lateLosses = new ArrayList<>();

    @Override
    RaftLockClient.Builder builder() {
        return super.builder().asyncRelease(true).meterRegistry(meters);
    }

    @BeforeEach
    void listen() {
        client.addSessionListener(
                new SessionListener() {
                    @Override
                    public void onLostBeforeRelease(String lockName, LossReason reason) {
                        lateLosses.add(lockName + " " + reason);
                    }
                });
    }

    private void runThreads() {
        for (int step = 0; step < 20; step++) {
            loop.threads.tickAll();
            loop.advance(ROUND_TRIP);
        }
    }

    /** Returns whether the call waits for its release, which arrives afterwards. */
    private boolean waits(Runnable releasing) throws Exception {
        cluster.requestWaits = Request.Release.class::isInstance;
        FutureTask<Void> call = thread.begin(releasing);
        runThreads();
        boolean waits = !call.isDone();
        assertThat(server.isHeld("k")).isTrue();
        cluster.letRequestsGo();
        thread.finish(call);
        loop.advance(ROUND_TRIP);
        return waits;
    }

    @Test
    void threadsAndGrantsDoNotWait() throws Exception {
        thread.run(lock::lock);
        assertThat(waits(lock::unlock)).isFalse();
        assertThat(waits(() -> lock.run(() -> {}))).isFalse();
        assertThat(waits(grant()::release)).isFalse();
        assertThat(waits(grant()::close)).isFalse();
        assertFree("after all");
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void theOptionOfAnAcquireOverridesThatOfTheClient() throws Exception {
        thread.run(() -> lock.lockWith(DEFAULTS.asyncRelease(false)));
        assertThat(waits(lock::unlock)).isTrue();
        DistributedLock plain = build(super.builder(), 2).lock("k");
        thread.run(plain::lock);
        assertThat(waits(plain::unlock)).isTrue();
        thread.run(() -> plain.lockWith(DEFAULTS.asyncRelease(true)));
        assertThat(waits(plain::unlock)).isFalse();
    }

    @Test
    void theOutermostAcquireOfAReentrantHoldDecides() throws Exception {
        thread.run(lock::lock);
        thread.run(() -> lock.lockWith(DEFAULTS.asyncRelease(false)));
        thread.run(lock::unlock);
        assertThat(waits(lock::unlock)).isFalse();
        assertThat(cluster.count(Request.Release.class)).isEqualTo(1);
    }

    @Test
    void theFutureOfAReleaseStillMeansThatTheLockIsFree() {
        CompletableFuture<Void> released = grant().releaseAsync();
        loop.settle();
        assertThat(released).isNotDone();
        loop.advance(ROUND_TRIP);
        assertThat(released).isCompleted();
    }

    @Test
    void aCandidateHasResignedOnlyWhenTheLockIsFree() {
        SimulatedCandidate candidate = new SimulatedCandidate(client, DEFAULTS.asyncRelease(true));
        runThreads();
        assertThat(candidate.leads).isTrue();
        cluster.requestWaits = Request.Release.class::isInstance;
        CompletableFuture<Void> resigned = candidate.campaign.resignAsync();
        runThreads();
        assertThat(candidate.leads).isFalse();
        assertThat(resigned).isNotDone();
        cluster.letRequestsGo();
        runThreads();
        assertThat(resigned).isCompleted();
    }

    @Test
    void aCycleTakesOneRoundTripWithTheSameOrAnotherLock() throws Exception {
        thread.run(lock::lock);
        for (DistributedLock next : List.of(lock, client.lock("other"))) {
            FutureTask<Void> cycle =
                    thread.begin(
                            () -> {
                                lock.unlock();
                                next.lock();
                            });
            loop.advance(ROUND_TRIP);
            thread.finishNow(cycle);
        }
    }

    /** Releases and acquires in turn, with that time in between, and returns the last grant. */
    private LockGrant cycle(int times, Duration pause) {
        LockGrant grant = grant();
        for (int done = 0; done < times; done++) {
            grant.release();
            loop.advance(pause);
            CompletableFuture<LockGrant> next = lock.acquireAsync();
            loop.advance(ROUND_TRIP);
            grant = valueOf(next);
        }
        return grant;
    }

    /** Returns how many requests are sent before any time passes. */
    private int sentAtOnce(Runnable call) {
        int before = cluster.sent;
        call.run();
        loop.settle();
        return cluster.sent - before;
    }

    @Test
    void inALoopAReleaseIsSentTogetherWithTheNextAcquire() {
        LockGrant grant = cycle(10, Duration.ofNanos(100_000));
        assertThat(sentAtOnce(grant::release)).isZero();
        assertThat(sentAtOnce(lock::acquireAsync)).isEqualTo(2);
    }

    @Test
    void theLastReleaseOfALoopIsSentWithinAMillisecond() {
        cycle(10, Duration.ZERO).release();
        loop.advance(ROUND_TRIP.dividedBy(2).plusMillis(1));
        assertThat(server.isHeld("k")).isFalse();
    }

    @Test
    void otherReleasesAreSentAtOnce() {
        assertThat(sentAtOnce(cycle(3, Duration.ZERO)::release)).isEqualTo(1);
        loop.advance(ROUND_TRIP);
        assertThat(sentAtOnce(cycle(10, Duration.ofMillis(1))::release)).isEqualTo(1);
    }

    @Test
    void anInterruptedThreadReleasesAndKeepsItsFlag() throws Exception {
        thread.run(lock::lock);
        assertThat(
                        thread.call(
                                () -> {
                                    Thread.currentThread().interrupt();
                                    lock.unlock();
                                    return Thread.interrupted();
                                }))
                .isTrue();
        loop.advance(ROUND_TRIP);
        assertFree("after the unlock");
    }

    @Test
    void aMinimumHoldOutlastsTheRelease() throws Exception {
        thread.run(() -> lock.lockWith(DEFAULTS.minHold(Duration.ofSeconds(3))));
        thread.run(lock::unlock);
        assertThat(thread.call(() -> lock.tryLock())).isFalse();
        loop.advance(Duration.ofSeconds(4));
        assertFree("after the minimum");
    }

    @Test
    void eachUseOfACachedLockHasItsOwnOption() throws Exception {
        AcquireOptions cached = DEFAULTS.cacheFor(TTL);
        thread.run(() -> lock.lockWith(cached.asyncRelease(false)));
        thread.run(lock::unlock);
        thread.run(() -> lock.lockWith(cached));
        assertThat(cluster.count(Request.Acquire.class)).isEqualTo(1);
        server.strangerLocks("k");
        loop.advance(ROUND_TRIP);
        assertThat(waits(lock::unlock)).isFalse();
        assertThat(server.isHeldBy(session(), "k")).isFalse();
    }

    @Test
    void aLossThatIsKnownIsThrown() throws Exception {
        thread.run(() -> lock.lockWith(DEFAULTS.maxHold(Duration.ofSeconds(1))));
        LockGrant grant =
                thread.call(
                        () ->
                                client.lock("other")
                                        .acquire(DEFAULTS.maxHold(Duration.ofSeconds(1))));
        loop.advance(Duration.ofSeconds(2));
        assertThatThrownBy(() -> thread.run(lock::unlock))
                .cause()
                .satisfies(lostBy(LossReason.MAX_HOLD_REACHED));
        assertThatThrownBy(grant::release).satisfies(lostBy(LossReason.MAX_HOLD_REACHED));
        loop.advance(ROUND_TRIP);
        assertThat(lateLosses).isEmpty();
    }

    @Test
    void aLossThatIsLearntLaterIsReportedLoggedAndCounted() {
        LockGrant grant = grant();
        forceReleaseUnnoticed();
        grant.release();
        loop.advance(ROUND_TRIP);
        assertThat(lateLosses).containsExactly("k NO_LONGER_HELD");
        assertThat(grant.lost()).isCompletedWithValue(LossReason.NO_LONGER_HELD);
        assertThat(log.lines()).singleElement().asString().contains("\"k\"");
        Counter losses =
                meters.get("raftlock.client.losses").tag("reason", "no_longer_held").counter();
        assertThat(losses.count()).isEqualTo(1);
        assertThat(meters.get("raftlock.client.held").gauge().value()).isZero();
    }

    @Test
    void aReleaseThatFindsNoClusterIsReportedWhenTheLeaseEnds() throws Exception {
        thread.run(lock::lock);
        cluster.killAll();
        thread.finishNow(thread.begin(lock::unlock));
        loop.advance(TTL);
        assertThat(lateLosses).containsExactly("k LEASE_RAN_OUT");
    }

    @Test
    void beyondTheLimitReleasesWait() throws Exception {
        List<CompletableFuture<LockGrant>> many =
                IntStream.range(0, AsyncReleases.MAX_OUTSTANDING)
                        .mapToObj(number -> client.lock("k" + number).acquireAsync())
                        .toList();
        LockGrant last = grant();
        cluster.requestWaits = Request.Release.class::isInstance;
        thread.finishNow(thread.begin(() -> many.forEach(each -> each.join().release())));
        assertThat(waits(last::release)).isTrue();
        assertThat(waits(grant()::release)).isFalse();
    }

    @Test
    void closeWaitsForTheReleaseAndReportsItsLoss() throws Exception {
        LockGrant grant = grant();
        forceReleaseUnnoticed();
        cluster.requestWaits = Request.Release.class::isInstance;
        grant.release();
        FutureTask<Void> closing = thread.begin(client::close);
        loop.advance(Duration.ofMillis(500));
        thread.tick();
        assertThat(cluster.count(Request.CloseSession.class)).isZero();
        cluster.letRequestsGo();
        thread.finish(closing);
        assertThat(lateLosses).containsExactly("k NO_LONGER_HELD");
    }

    @Test
    void closeWithoutAClusterEndsInTimeAndLogsTheRelease() throws Exception {
        LockGrant grant = grant();
        cluster.killAll();
        grant.release();
        long start = loop.nanoTime();
        thread.run(client::close);
        assertThat(Duration.ofNanos(loop.nanoTime() - start)).isLessThan(Duration.ofMillis(2_010));
        loop.settle();
        assertThat(log.lines()).singleElement().asString().contains("\"k\"");
    }
}
