package io.raftlock.client.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.raftlock.client.CaughtLog;
import io.raftlock.client.Patience;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class IoThreadsTest {
    @RegisterExtension final CaughtLog log = new CaughtLog("link.IoThreads", Level.WARN);

    @Test
    void clientsShareThreadsUntilTheLastHasLeft() throws InterruptedException {
        IoThreads threads = new IoThreads(1);
        EventLoop first = threads.join().liveLoop();
        assertThat(threads.join().liveLoop()).isSameAs(first);
        threads.leave();
        assertThat(first.isShuttingDown()).isFalse();
        threads.leave();
        first.terminationFuture().sync();
        EventLoop next = threads.join().liveLoop();
        assertThat(next.isShuttingDown()).isFalse();
        threads.leave();
    }

    @Test
    void anIdleThreadRunsATaskWhoseWakeUpWasLost() throws Exception {
        IoThreads threads = new IoThreads(1);
        SingleThreadEventLoop loop = (SingleThreadEventLoop) threads.join().liveLoop();
        try {
            Thread thread = loop.submit(Thread::currentThread).get();
            long startNanos = System.nanoTime();
            while (!Arrays.toString(thread.getStackTrace()).contains("SelectorImpl.select(")) {
                assertThat(System.nanoTime() - startNanos)
                        .isLessThan(TimeUnit.SECONDS.toNanos(Patience.SECONDS));
            }
            CompletableFuture<Void> hasRun = new CompletableFuture<>();

            loop.lazyExecute(() -> hasRun.complete(null));

            assertThat(hasRun).succeedsWithin(Patience.SECONDS, TimeUnit.SECONDS);
        } finally {
            threads.leave();
        }
    }

    @Test
    void moreProcessorsHaveMoreThreadsUpToABound() {
        assertThat(List.of(1, 2, 4, 64)).extracting(IoThreads::count).containsExactly(1, 1, 2, 4);
    }

    @Test
    void aClientThatIsClosedEndsTheThreadOnceAndForItselfAlone() {
        IoThreads threads = new IoThreads(1);
        NettyLoop one = new NettyLoop(threads);
        NettyLoop other = new NettyLoop(threads);
        one.shutDown();
        one.shutDown();
        assertThat(other.thread().isShuttingDown()).isFalse();
        other.shutDown();
        assertThat(other.thread().isShuttingDown()).isTrue();
    }

    @Test
    void manyOpenClientsAreWarnedOfOnce() {
        IoThreads threads = new IoThreads(1);
        for (int client = 0; client < 100; client++) {
            threads.join();
            threads.leave();
        }
        assertThat(log.events()).as("one after the other").isEmpty();
        for (int client = 0; client < 30; client++) {
            threads.join();
        }
        for (int client = 0; client < 30; client++) {
            threads.leave();
        }
        assertThat(log.events())
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage)
                .asString()
                .startsWith("11 raft-lock clients")
                .contains("share one");
    }
}
