package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;

import io.raftlock.protocol.Request;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Whom {@code close()} waits for, and what becomes of the locks of those who take too long. */
class CloseWaitsForHoldersTest extends SimulatedClient {
    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(10);

    @RegisterExtension final CaughtLog log = new CaughtLog("Shutdown", Level.WARN);

    private final Caller closer = new Caller(loop);

    @AfterEach
    void endThread() throws InterruptedException {
        closer.close();
    }

    private void pass(Duration time) {
        loop.advance(time);
        loop.threads.tickAll();
    }

    private void assertClosesAtOnce(FutureTask<?> closing) throws Exception {
        long start = loop.nanoTime();
        closer.finish(closing);
        assertThat(Duration.ofNanos(loop.nanoTime() - start)).isLessThan(Duration.ofMillis(100));
        assertThat(client.sessionState()).isEqualTo(SessionState.CLOSED);
        assertFree("after the close");
        assertThat(log.lines()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWorkingThreadKeepsItsLockEvenIfTheCloserIsInterrupted(boolean isCached) throws Exception {
        thread.run(
                () ->
                        lock.lockWith(
                                AcquireOptions.defaults()
                                        .cacheFor(isCached ? TTL : Duration.ZERO)));
        FutureTask<Void> closing = closer.begin(client::close);
        closer.interrupt();
        pass(DEFAULT_WAIT.minusSeconds(1));
        assertThat(closing.isDone()).isFalse();
        assertThat(server.isHeldBy(session(), "k")).isTrue();
        thread.run(lock::unlock);
        assertClosesAtOnce(closing);
    }

    @Test
    void holdersThatTakeTooLongAreToldAndNamedBeforeAnybodyGetsTheirLocks() throws Exception {
        LockGrant grant = grant(client.lock("other"));
        thread.run(lock::lock);
        FutureTask<Void> closing = closer.begin(client::close);
        pass(DEFAULT_WAIT);
        closer.finish(closing);
        assertThat(grant.lost().toCompletableFuture())
                .isCompletedWithValue(LossReason.CLIENT_CLOSED);
        assertThatThrownBy(() -> thread.run(lock::unlock))
                .hasCauseInstanceOf(LockLostException.class);
        assertThat(log.lines()).singleElement().asString().contains("\"k\"", "\"other\"");
        loop.advance(TTL.dividedBy(2));
        assertThat(server.isHeld("k")).as("while its holder stops").isTrue();
        loop.advance(TTL);
        assertFree("once the session has expired");
    }

    @Test
    void aNegativeTimeHasRunOutAndFreesNothing() throws Exception {
        LockGrant grant = grant();
        closer.run(() -> client.close(Duration.ofMillis(-1)));
        assertThat(grant.isHeld()).isFalse();
        assertThat(cluster.count(Request.CloseSession.class)).isZero();
    }

    @Test
    void zeroFreesALockThatIsInUse() throws Exception {
        thread.run(lock::lock);
        assertClosesAtOnce(closer.begin(() -> client.close(Duration.ZERO)));
    }

    @Test
    void aReleaseIsNotConfirmedByASessionThatIsLeftToExpire() throws Exception {
        LockGrant inUse = grant(client.lock("other"));
        LockGrant grant = grant();
        cluster.requestArrives = request -> !(request instanceof Request.Release);
        CompletableFuture<Void> release = grant.releaseAsync();
        closer.run(client::close);
        assertThat(inUse.isHeld()).isFalse();
        assertThat(failureOf(release)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void closingDoesNotHideALossThatOnlyTheReleaseReveals() throws Exception {
        LockGrant grant = grant();
        forceReleaseUnnoticed();
        CompletableFuture<Void> release = grant.releaseAsync();
        closer.run(client::close);
        assertThat(failureOf(release)).isInstanceOf(LockLostException.class);
    }

    @Test
    void theClosingThreadDoesNotWaitForItsOwnLock() throws Exception {
        closer.run(lock::lock);
        assertClosesAtOnce(closer.begin(client::close));
    }

    @Test
    void twoHoldersThatBothCloseDoNotWaitForEachOther() throws Exception {
        closer.run(lock::lock);
        thread.run(client.lock("other")::lock);
        FutureTask<Void> first = closer.begin(client::close);
        pass(Duration.ofSeconds(1));
        assertThat(first.isDone()).isFalse();
        FutureTask<Void> second = thread.begin(client::close);
        for (int step = 0; step < 50; step++) {
            pass(Duration.ofMillis(1));
        }
        assertThat(second.isDone()).isTrue();
        assertClosesAtOnce(first);
    }

    @Test
    void aThreadThatHasEndedIsNotWaitedFor() throws Exception {
        Thread ended;
        try (Caller holder = new Caller(loop)) {
            holder.run(lock::lock);
            ended = holder.call(Thread::currentThread);
        }
        ended.join();
        assertClosesAtOnce(closer.begin(client::close));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGrantThatWasDroppedIsNotWaitedFor(boolean wasReported) throws Exception {
        WeakReference<LockGrant> dropped = new WeakReference<>(grant());
        for (int round = 0; round < 100 && !dropped.refersTo(null); round++) {
            System.gc();
        }
        loop.advance(wasReported ? TTL : Duration.ZERO);
        assertClosesAtOnce(closer.begin(client::close));
    }

    @Test
    void aGrantThatNoCallbackHasDeliveredIsNotWaitedFor() throws Exception {
        Queue<Runnable> blocked = new ArrayDeque<>();
        client = build(builder().callbackExecutor(blocked::add), 3);
        CompletableFuture<LockGrant> acquire = client.lock("k").acquireAsync();
        loop.advance(Duration.ofSeconds(1));
        assertThat(server.isHeld("k")).isTrue();
        assertClosesAtOnce(closer.begin(client::close));
        List.copyOf(blocked).forEach(Runnable::run);
        assertThat(failureOf(acquire)).hasMessageContaining("closed");
    }

    @Test
    void aFunctionThatHasReceivedAGrantDoesNotWaitForItself() throws Exception {
        CompletableFuture<LockGrant> acquire = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(1));
        assertClosesAtOnce(closer.begin(() -> acquire.thenAccept(grant -> client.close())));
    }

    @Test
    void aSemaphoresTaskDoesNotWaitForItself() throws Exception {
        assertClosesAtOnce(
                closer.start(
                        () -> catchThrowable(() -> client.semaphore("k", 1).run(client::close))));
    }

    @Test
    void aLeadersTaskDoesNotWaitForItself() {
        client.election("k").lead(token -> client.close());
        for (int step = 0; step < 100; step++) {
            pass(Duration.ofMillis(1));
        }
        assertThat(client.sessionState()).isEqualTo(SessionState.CLOSED);
        assertFree("after the close");
    }

    @Test
    void aLeaderKeepsItsLockUntilItHasStopped() throws Exception {
        SimulatedCandidate leader = new SimulatedCandidate(client, AcquireOptions.defaults());
        Pause stopping = new Pause(loop);
        leader.whenRevoked = stopping::await;
        for (int step = 0; step < 100; step++) {
            pass(Duration.ofMillis(1));
        }
        FutureTask<Void> closing = closer.begin(client::close);
        pass(Duration.ofSeconds(5));
        assertThat(leader.events).containsExactly("elected", "revoked");
        assertThat(server.isHeldBy(session(), "k")).isTrue();
        stopping.end();
        loop.threads.tickAll();
        assertClosesAtOnce(closing);
    }

    @Test
    @Tag("slow")
    void aShutdownHookDoesNotWaitForAHolderThatHasCalledExit() throws Exception {
        Process program =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                ExitingHolder.class.getName())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try {
            assertThat(program.waitFor(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(program.exitValue()).as("locks left held").isZero();
        } finally {
            program.destroyForcibly();
        }
    }

    static final class ExitingHolder extends ThreadedClient {
        public static void main(String[] args) throws Exception {
            ExitingHolder program = new ExitingHolder();
            program.buildClient();
            program.lock.lock();
            Runtime.getRuntime()
                    .addShutdownHook(
                            new Thread(
                                    () -> {
                                        program.client.close();
                                        Runtime.getRuntime()
                                                .halt(program.server.isHeld("k") ? 1 : 0);
                                    }));
            System.exit(2);
        }
    }
}
