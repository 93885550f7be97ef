package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A timed acquire tells a long outage from a lock that is taken, and sits out a failover. */
class TimedAcquireInOutageTest extends SimulatedClient {
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    enum Trouble {
        NODES_DOWN,
        NO_LEADER,
        SILENCE
    }

    private void begin(Trouble trouble) {
        switch (trouble) {
            case NODES_DOWN -> cluster.killAll();
            case NO_LEADER -> cluster.elect(-1);
            case SILENCE -> cluster.fallSilent();
        }
    }

    private void assertBothFormsThrow(Duration wait) {
        CompletableFuture<Optional<LockGrant>> async = lock.tryAcquireAsync(wait);
        assertThatThrownBy(() -> thread.call(() -> lock.tryLock(wait)))
                .hasCauseInstanceOf(ClusterUnavailableException.class);
        loop.advance(SHORT);
        assertThat(failureOf(async)).isInstanceOf(ClusterUnavailableException.class);
    }

    @ParameterizedTest
    @EnumSource
    void aPollingLoopGetsFalseUntilTheRequestTimeoutHasPassed(Trouble trouble) throws Exception {
        openSession();
        begin(trouble);
        long start = loop.nanoTime();
        while (loop.nanoTime() - start < REQUEST_TIMEOUT.minusMillis(300).toNanos()) {
            assertThat(thread.call(() -> lock.tryLock(SHORT))).isFalse();
        }
        loop.advance(Duration.ofMillis(600));
        assertBothFormsThrow(SHORT);
    }

    @ParameterizedTest
    @EnumSource
    void theFirstAttemptAfterALongOutageThrows(Trouble trouble) {
        openSession();
        begin(trouble);
        loop.advance(Duration.ofMinutes(1));
        assertBothFormsThrow(SHORT);
    }

    @ParameterizedTest
    @EnumSource
    void aWaiterThatWasQueuedBeforeTheOutageThrows(Trouble trouble) {
        openSession();
        server.strangerLocks("k");
        CompletableFuture<Optional<LockGrant>> wait = lock.tryAcquireAsync(Duration.ofSeconds(8));
        loop.advance(SHORT);
        begin(trouble);
        loop.advance(Duration.ofSeconds(8));
        assertThat(failureOf(wait)).isInstanceOf(ClusterUnavailableException.class);
    }

    @ParameterizedTest
    @EnumSource
    void soDoesTheFirstAttemptOfAClientWithoutASession(Trouble trouble) throws Exception {
        thread.call(() -> client.ping(TTL));
        begin(trouble);
        loop.advance(Duration.ofMinutes(1));
        assertBothFormsThrow(SHORT);
    }

    @Test
    void aLeaderThatKeepsTheSessionButAnswersNoAcquireIsAnOutage() {
        openSession();
        cluster.putsOff(Request.Acquire.class);
        assertBothFormsThrow(REQUEST_TIMEOUT);
    }

    @Test
    void aTakenLockIsReportedAsSuchOnceTheOutageIsOver() throws Exception {
        openSession();
        cluster.elect(-1);
        loop.advance(Duration.ofMinutes(1));
        cluster.elect(1);
        loop.advance(Duration.ofSeconds(3));
        server.strangerLocks("k");
        assertThat(thread.call(() -> lock.tryLock(SHORT))).isFalse();
        assertThat(thread.call(() -> lock.tryLock(TTL))).isFalse();
    }

    @Test
    void theShortestAttemptThrowsDuringARestoreGracePeriodAndNotAfterIt() throws Exception {
        openSession();
        cluster.wipe();
        cluster.answers(
                Request.OpenSession.class,
                new Response.Refused(
                        ErrorCode.BUSY,
                        "the cluster was restored and grants no locks for another 30 s"));
        loop.advance(Duration.ofSeconds(1));
        assertBothFormsThrow(Duration.ofMillis(1));
        cluster.answersInstead = request -> null;
        loop.advance(Duration.ofSeconds(3));
        server.strangerLocks("k");
        assertThat(thread.call(() -> lock.tryLock(SHORT))).isFalse();
    }
}
