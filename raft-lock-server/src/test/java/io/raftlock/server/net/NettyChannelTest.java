package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.wire.BufferBudget;
import io.raftlock.server.wire.BufferMeter;
import io.raftlock.server.wire.ConnectionLimit;
import io.raftlock.server.wire.Sockets;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

class NettyChannelTest {
    private static NettyChannel outboxOf(Channel channel) {
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter());
        BufferMeter.install(new BufferBudget(16 << 20), channel, ClientHandler.CONNECTION_LOG, 0);
        return new NettyChannel(channel, new ConnectionLimit(1, ClientHandler.CONNECTION_LOG));
    }

    /** The node closes its port before it stops all threads that answer. */
    @Test
    void anAnswerThatComesWhenThePortHasStoppedHarmsNobody() throws Exception {
        EventLoopGroup loops = Sockets.loops(1, "outbox-test");
        NioSocketChannel channel = new NioSocketChannel();
        loops.register(channel).sync();
        NettyChannel outbox = outboxOf(channel);
        Sockets.stop(loops).sync();
        assertThat(channel.isOpen()).isFalse();

        outbox.add(new ResponseFrame(1, new Response.Released()));
        assertThatCode(outbox::flush).doesNotThrowAnyException();
        assertThatCode(outbox::flush).doesNotThrowAnyException();
    }

    /** The apply thread may be the one that answers, and an exception on it ends the node. */
    @Test
    void anAnswerThatFitsIntoNoFrameClosesTheConnectionAndHarmsNobodyElse() {
        EmbeddedChannel channel = new EmbeddedChannel();
        ClientConnection connection =
                new ClientConnection(null, outboxOf(channel), null, () -> {}, () -> {});
        List<Long> tooMany = Collections.nCopies(ProtocolLimits.MAX_FRAME_BYTES / Long.BYTES, 1L);

        connection.send(1, new Response.KeptAlive(0, List.of(), tooMany));

        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
    }

    /** Pushes come also while no requests are read. */
    @Test
    void aClientThatLetsTooMuchGatherIsDisconnected() {
        AtomicLong unsentBytes = new AtomicLong();
        EmbeddedChannel channel =
                new EmbeddedChannel(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void write(
                                    ChannelHandlerContext ctx, Object bytes, ChannelPromise never) {
                                unsentBytes.addAndGet(((ByteBuf) bytes).readableBytes());
                                ((ByteBuf) bytes).release();
                            }
                        });
        NettyChannel outbox = outboxOf(channel);
        Response large = new Response.KeptAlive(0, List.of(), Collections.nCopies(2_000, 1L));

        for (int call = 1; call <= 4_000; call++) {
            outbox.add(new ResponseFrame(call, large));
        }
        outbox.flushNow();

        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
        assertThat(unsentBytes).hasValueLessThan(17 << 20);
    }
}
