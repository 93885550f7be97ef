package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.server.LogLines;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

class ClientListenerTest {
    private final ClientListener listener = new ClientListener(1, null);
    private final long startNanos = System.nanoTime();

    @BeforeEach
    void open() {
        listener.open(new TestLeader().frontEnd);
    }

    @AfterEach
    void close() {
        listener.close();
    }

    @Test
    void aConnectionTooManyIsClosedAndTheLogSaysWhyOnceAMinute() {
        try (LogLines log = new LogLines(ClientListener.class)) {
            assertThat(isTakenAfter(0)).isTrue();
            assertThat(log.lines()).isEmpty();
            assertThat(isTakenAfter(1)).isFalse();
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("limits.connections is 1 ")
                    .contains("raise it");
            assertThat(isTakenAfter(60)).isFalse();
            assertThat(log.lines()).hasSize(1);
            assertThat(isTakenAfter(61)).isFalse();
            assertThat(log.lines()).hasSize(2);
        }
    }

    private boolean isTakenAfter(int seconds) {
        EmbeddedChannel channel = new EmbeddedChannel();
        listener.accept(channel, startNanos + Duration.ofSeconds(seconds).toNanos());
        channel.pipeline().fireChannelActive();
        ByteBuf hello = Unpooled.buffer();
        FramePipeline.writeFrame(new RequestFrame(0, 1, new Request.Hello(1, 6)), hello);
        channel.writeInbound(hello);
        ByteBuf answer = channel.readOutbound();
        if (MessageCodec.decodeResponse(answer.readSlice(answer.readInt())).response()
                instanceof Response.Refused refused) {
            assertThat(refused.message()).contains("has reached its limits.connections of 1");
        }
        answer.release();
        return channel.isOpen();
    }

    @Test
    void onlySoManyConnectionsWaitForTheirRefusal() {
        List<EmbeddedChannel> silent = Stream.generate(EmbeddedChannel::new).limit(100).toList();

        silent.forEach(channel -> listener.accept(channel, startNanos));

        assertThat(silent)
                .filteredOn(EmbeddedChannel::isOpen)
                .hasSize(1 + ClientListener.MAX_PENDING_REFUSALS);
        assertThat(listener.openConnections()).isEqualTo(1);
    }

    @Test
    void aFailedBindGivesTheReasonOfTheOperatingSystem() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Throwable failure =
                    catchThrowable(
                            () -> listener.bind((InetSocketAddress) other.getLocalSocketAddress()));

            assertThat(failure)
                    .hasCauseInstanceOf(BindException.class)
                    .hasMessage(failure.getCause().getMessage());
        }
    }
}
