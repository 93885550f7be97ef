package io.raftlock.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftlock.server.LogLines;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The handlers that end connections which only take up room. */
class ConnectionBoundsTest {
    private final ConnectionLog log = new ConnectionLog("test port");
    private final EmbeddedChannel channel = new EmbeddedChannel();

    private void open(ChannelHandler handler) {
        channel.freezeTime();
        channel.pipeline().addLast(handler).fireChannelActive();
    }

    private boolean isOpenAfter(long seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
        return channel.isOpen();
    }

    private void peerReads(boolean isReading) {
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, isReading);
        channel.runPendingTasks();
    }

    @Test
    void requestsAreNotReadWhileAnswersAreNot() {
        open(new Backpressure(log));

        peerReads(false);
        assertThat(channel.config().isAutoRead()).isFalse();
        assertThat(isOpenAfter(Backpressure.STALL_SECONDS - 1)).isTrue();

        peerReads(true);
        assertThat(channel.config().isAutoRead()).isTrue();
        assertThat(isOpenAfter(Backpressure.STALL_SECONDS)).isTrue();
    }

    @Test
    void aPeerThatReadsNoMoreIsDisconnected() {
        open(new Backpressure(log));
        try (LogLines lines = new LogLines(ConnectionLog.class)) {
            peerReads(false);

            assertThat(isOpenAfter(Backpressure.STALL_SECONDS)).isFalse();
            assertThat(lines.lines())
                    .containsExactly(
                            "test port: closed the connection with embedded: it has not read its responses for 30 s");
        }
    }

    @Test
    void aConnectionWithoutARequestIsClosed() {
        open(new FirstRequestTimeout());

        assertThat(isOpenAfter(FirstRequestTimeout.TIMEOUT_SECONDS - 1)).isTrue();
        assertThat(isOpenAfter(1)).isFalse();
    }

    @Test
    void theFirstRequestIsPassedOnAndEndsTheWait() {
        open(new FirstRequestTimeout());

        channel.writeInbound("request");

        assertThat(channel.inboundMessages()).containsExactly("request");
        assertThat(isOpenAfter(FirstRequestTimeout.TIMEOUT_SECONDS)).isTrue();
    }

    @Test
    void aConnectionThatClosesSlowlyIsNotReadMeanwhileAndIsLoggedOnce() {
        List<ChannelPromise> closings = new ArrayList<>();
        open(
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void close(ChannelHandlerContext ctx, ChannelPromise closed) {
                        closings.add(closed);
                    }
                });
        try (LogLines lines = new LogLines(ConnectionLog.class)) {
            log.close(channel, "wrong");
            log.close(channel, "wrong");

            assertThat(channel.config().isAutoRead()).isFalse();
            assertThat(closings).hasSize(1);
            assertThat(lines.lines()).hasSize(1);
        }
    }

    @Test
    void callersCannotFillTheLog() {
        long now = System.nanoTime();
        try (LogLines lines = new LogLines(ConnectionLog.class)) {
            for (int caller = 0; caller < 100; caller++) {
                log.log(channel, "wrong", now);
            }
            log.log(channel, "two\nlines", now + TimeUnit.MINUTES.toNanos(1));

            assertThat(lines.lines())
                    .hasSize(ConnectionLog.MAX_LINES + 1)
                    .last()
                    .asString()
                    .endsWith("two\\u{a}lines");
        }
    }
}
