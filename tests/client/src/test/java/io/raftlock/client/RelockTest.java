package io.raftlock.client;

import static io.raftlock.client.Failures.refusedWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** Owners that ask for a lock that the cluster still counts as theirs. */
class RelockTest extends SimulatedClient {
    /** The client ends such a hold 6 s before the cluster does. */
    private static final AcquireOptions TEN_MINUTES =
            AcquireOptions.defaults().maxHold(Duration.ofMinutes(10));

    @AfterEach
    void stop() {
        close(client);
    }

    private DistributedLock named(String what) {
        return switch (what) {
            case "read" -> client.readWriteLock("k").readLock();
            case "write" -> client.readWriteLock("k").writeLock();
            default -> client.lockSet(what.split(" "));
        };
    }

    private Request.Acquire firstAcquire() {
        return cluster.received(Request.Acquire.class).get(0);
    }

    /** The client's grace period ends, and the cluster keeps the hold. */
    private void force() {
        cluster.push(session(), new Response.Recall(firstAcquire().number(), 0, 100, ""));
        loop.advance(Duration.ofMillis(200));
    }

    @ParameterizedTest
    @CsvSource({"k,k", "read,read", "write,write", "read,write", "a k,k", "k,a k", "a k,k z"})
    void aThreadLocksAgainAfterAForcedLoss(String first, String second) throws Exception {
        thread.run(named(first)::lock);
        force();
        assertThat(thread.call(named(first)::isHeldByCurrentThread)).isFalse();
        assertThat(server.isHeld("k")).isTrue();
        thread.run(named(second)::lock);
        thread.run(named(second)::unlock);
        assertFree("nothing is left of the first hold");
    }

    @Test
    void aThreadWaitsItsTurnAfterItsMaxHold() throws Exception {
        thread.run(() -> lock.lockWith(TEN_MINUTES));
        server.strangerLocks("k");
        loop.advance(Duration.ofSeconds(595));
        assertThat(thread.call(lock::isHeldByCurrentThread)).isFalse();
        assertThat(server.isHeldBy(session(), "k")).isTrue();
        FutureTask<Void> again = thread.begin(() -> lock.lock());
        loop.advance(Duration.ofSeconds(10));
        assertThat(again).isNotDone();
        server.strangerUnlocks("k");
        thread.finish(again);
    }

    @Test
    void aNamedOwnerAcquiresAgainThoughTheReleaseOfItsLostHoldIsPutOff() {
        AcquireOptions named = AcquireOptions.defaults().owner("request");
        lock.acquireAsync(named);
        loop.advance(Duration.ofSeconds(1));
        force();
        cluster.putsOff(Request.Release.class);
        CompletableFuture<LockGrant> again = lock.acquireAsync(named);
        loop.advance(Duration.ofSeconds(20));
        cluster.answersInstead = request -> null;
        loop.advance(Duration.ofSeconds(2));
        assertThat(valueOf(again).isHeld()).isTrue();
    }

    @Test
    void aLostHoldIsForgottenOnceAKeepAliveFindsItGone() throws Exception {
        thread.run(lock::lock);
        force();
        assertThat(thread.call(lock::isHeldByCurrentThread)).isFalse();
        forceReleaseUnnoticed();
        loop.advance(TTL);
        thread.run(lock::lock);
        assertThat(cluster.count(Request.Release.class)).isZero();
    }

    @Test
    void aWriterThatTheClusterTookForAnUpgradeAsksAgain() throws Exception {
        cluster.answersInstead =
                request ->
                        request instanceof Request.Acquire acquire && acquire.number() == 1
                                ? new Response.Refused(ErrorCode.NOT_HOLDER, "")
                                : null;
        thread.run(named("write")::lock);
        assertThat(cluster.count(Request.Acquire.class)).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a k | k   | lock "k" in the set "a, k"; unlock that before locking it alone
                    k   | a k | lock "k"; unlock that before locking the set "a, k"
                    a k | k z | lock "k" in the set "a, k"; unlock that before locking the set "k, z"
                    """)
    void aThreadIsRefusedAtOnceWhatOverlapsItsHold(String held, String wanted, String message)
            throws Exception {
        thread.run(named(held)::lock);
        assertThatThrownBy(() -> thread.run(named(wanted)::lock))
                .cause()
                .hasMessage("this thread already holds the " + message)
                .satisfies(refusedWith(RefusalCode.ALREADY_HELD));
        assertThat(cluster.count(Request.Acquire.class)).isOne();
        thread.run(named(held)::unlock);
        thread.run(named(wanted)::lock);
    }

    @Test
    void aThreadIsToldOfItsLostSetBeforeItLocksAMember() throws Exception {
        thread.run(named("a k")::lock);
        force();
        assertThatThrownBy(() -> thread.run(lock::lock))
                .hasCauseInstanceOf(LockLostException.class);
        thread.run(lock::lock);
    }

    @Test
    void aNamedOwnerIsRefusedAMemberOfItsSetByTheFirstAnswer() {
        AcquireOptions named = AcquireOptions.defaults().owner("request");
        named("a k").acquireAsync(named);
        loop.advance(Duration.ofSeconds(1));
        CompletableFuture<LockGrant> member = lock.acquireAsync(named);
        loop.advance(ROUND_TRIP);
        assertThat(failureOf(member)).isInstanceOf(LockRefusedException.class);
    }
}
