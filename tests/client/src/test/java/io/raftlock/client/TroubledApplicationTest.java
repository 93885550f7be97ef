package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.util.concurrent.Future;
import io.raftlock.client.internal.base.LossWatcher;
import io.raftlock.client.internal.link.IoThreads;
import io.raftlock.client.internal.link.NettyLoop;
import io.raftlock.client.internal.link.NettyTransport;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A client on real threads and sockets, in an application whose other parts are stuck. */
@Timeout(120)
class TroubledApplicationTest extends SocketCluster {
    private final CompletableFuture<Void> testEnded = new CompletableFuture<>();
    private final Semaphore started = new Semaphore(0);
    private final Semaphore interrupted = new Semaphore(0);
    private final NettyLoop loop = new NettyLoop(new IoThreads(1));
    private final NettyTransport transport = new NettyTransport(loop, "test-lookup", null);
    private RaftLockClient troubled;

    @AfterEach
    void unblock() {
        testEnded.complete(null);
        troubled.close(Duration.ZERO);
        transport.shutDown();
    }

    private void build(RaftLockClient.Builder builder) {
        troubled =
                builder.sessionTtl(Duration.ofSeconds(3))
                        .build(TestPlatform.of(loop, transport, 1));
    }

    private void lead() throws InterruptedException {
        Candidate _ =
                troubled.election("job")
                        .lead(
                                token -> {
                                    started.release();
                                    try {
                                        new CountDownLatch(1).await();
                                    } finally {
                                        interrupted.release();
                                    }
                                });
        started.acquire();
    }

    @Test
    void holdersHearOfTheirLossWhileTheLoopIsStuck() throws Exception {
        build(builder());
        lead();
        LockGrant grant = troubled.lock("k").acquire();
        loop.execute(testEnded::join);
        interrupted.acquire();
        assertThat(grant.lost().toCompletableFuture().get()).isEqualTo(LossReason.LEASE_RAN_OUT);
    }

    /** As on a full heap, where every allocation waits for a collection. */
    @Test
    void anInterruptDoesNotWaitForOtherWatches() throws Exception {
        build(builder());
        lead();
        LossWatcher.Watch slow =
                () -> {
                    testEnded.join();
                    return Long.MAX_VALUE;
                };
        loop.watch(slow);
        try {
            loop.execute(testEnded::join);
            assertThat(interrupted.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            loop.unwatch(slow);
        }
    }

    @Test
    void aThreadThatDiesIsReplaced() throws Exception {
        troubled =
                builder()
                        .sessionTtl(Duration.ofMinutes(5))
                        .build(TestPlatform.of(loop, transport, 1));
        lead();
        LockGrant grant = troubled.lock("k").acquire();
        Future<?> _ = loop.thread().shutdownGracefully(0, 0, TimeUnit.SECONDS);
        interrupted.acquire();
        CompletableFuture<LossReason> lost = grant.lost().toCompletableFuture();
        assertThat(lost.get()).isEqualTo(LossReason.SESSION_EXPIRED);
        // The candidate campaigns again, behind its own abandoned session.
        while (client.details("job").orElseThrow().waiterCount() == 0) {
            Thread.sleep(20);
        }
        assertThat(troubled.lock("other").acquire().isHeld()).isTrue();
    }

    @Test
    void anAppenderThatNeverReturnsDelaysNoInterruptAndNoElection() throws Exception {
        Semaphore blocked = new Semaphore(0);
        AppenderBase<ILoggingEvent> stuck =
                new AppenderBase<>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        blocked.release();
                        testEnded.join();
                    }
                };
        Logger logger = (Logger) LoggerFactory.getLogger("io.raftlock.client");
        build(builder());
        stuck.start();
        logger.setLevel(Level.DEBUG);
        logger.addAppender(stuck);
        try {
            lead();
            serverLoop.execute(() -> cluster.server.forceRelease("job", Duration.ZERO, ""));
            blocked.acquire();
            started.acquire();
            assertThat(interrupted.availablePermits()).isPositive();
        } finally {
            logger.detachAppender(stuck);
            logger.setLevel(null);
        }
    }

    @Test
    void metersAndAnExecutorThatNeverReturnDoNotStopTheLoop() {
        Thread caller = Thread.currentThread();
        build(
                builder()
                        .callbackExecutor(task -> testEnded.join())
                        .meterRegistry(
                                new SimpleMeterRegistry(),
                                name -> {
                                    if (Thread.currentThread() != caller) {
                                        testEnded.join();
                                    }
                                    return name;
                                }));
        LockGrant first = troubled.lock("a").acquireAsync().join();
        assertThat(troubled.lock("b").acquire().token()).isGreaterThan(first.token());
    }

    @Test
    void aLeaderIsInterruptedAndOtherLocksSurviveWhenNoThreadCanStart() throws Exception {
        troubled =
                builder()
                        .build(
                                TestPlatform.of(
                                        loop,
                                        transport,
                                        1,
                                        task -> {
                                            throw new OutOfMemoryError(
                                                    "unable to create native thread");
                                        }));
        lead();
        LockGrant other = troubled.lock("other").acquire();

        serverLoop.execute(() -> cluster.server.forceRelease("job", Duration.ofMinutes(5), ""));

        assertThat(interrupted.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        assertThat(other.isHeld()).isTrue();
    }
}
