package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.wire.Sockets;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

class OutboxTest {
    /** The node closes its port before it stops all threads that answer. */
    @Test
    void anAnswerThatComesWhenThePortHasStoppedHarmsNobody() throws Exception {
        EventLoopGroup loops = Sockets.loops(1, "outbox-test");
        NioSocketChannel channel = new NioSocketChannel();
        loops.register(channel).sync();
        AtomicInteger answered = new AtomicInteger();
        Outbox outbox = new Outbox(channel, answered::incrementAndGet);
        Sockets.stop(loops).sync();
        assertThat(channel.isOpen()).isFalse();

        outbox.add(new ResponseFrame(1, new Response.Released()));
        assertThatCode(outbox::flush).doesNotThrowAnyException();
        assertThatCode(outbox::flush).doesNotThrowAnyException();
        assertThat(answered).hasValue(0);
    }

    /** The apply thread may be the one that flushes, and an exception on it ends the node. */
    @Test
    void anAnswerThatFitsIntoNoFrameClosesTheConnectionAndHarmsNobodyElse() {
        EmbeddedChannel channel = new EmbeddedChannel();
        Outbox outbox = new Outbox(channel, () -> {});
        List<Long> tooMany = Collections.nCopies(ProtocolLimits.MAX_FRAME_BYTES / Long.BYTES, 1L);
        outbox.add(new ResponseFrame(1, new Response.KeptAlive(0, List.of(), tooMany)));

        assertThatCode(outbox::flushNow).doesNotThrowAnyException();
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
        Outbox outbox = new Outbox(channel, () -> {});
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
