package io.raftlock.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.raftlock.server.wire.Sockets;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

class InProcessChannelTest {
    private final EventLoopGroup loop = Sockets.loops(1, "in-process");
    private final Reader client = new Reader();
    private final Reader server = new Reader();
    private final CompletableFuture<Channel> accepted = new CompletableFuture<>();

    /** Collects all that a channel reads until it is closed. */
    private static final class Reader extends ChannelInboundHandlerAdapter {
        private final List<Object> messages = new ArrayList<>();
        private final CompletableFuture<List<Object>> whenClosed = new CompletableFuture<>();

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            messages.add(message);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            whenClosed.complete(messages);
        }

        List<Object> all() throws Exception {
            return whenClosed.get(1, TimeUnit.MINUTES);
        }
    }

    @AfterEach
    void stopLoop() {
        Sockets.stop(loop).syncUninterruptibly();
    }

    private Channel connect(Consumer<Channel> setUp) {
        Consumer<Channel> acceptor =
                channel -> {
                    channel.pipeline().addLast(server);
                    setUp.accept(channel);
                    accepted.complete(channel);
                };
        return new Bootstrap()
                .group(loop)
                .channelFactory(() -> new InProcessChannel(acceptor))
                .handler(client)
                .connect(InProcessChannel.ADDRESS)
                .syncUninterruptibly()
                .channel();
    }

    @Test
    void whatIsWrittenBeforeACloseArrivesInOrder() throws Exception {
        Channel channel = connect(other -> {});

        accepted.join().writeAndFlush("greeting").sync();
        channel.writeAndFlush("first").sync();
        channel.writeAndFlush("second").sync();
        channel.close().sync();

        assertThat(server.all()).containsExactly("first", "second");
        assertThat(client.all()).containsExactly("greeting");
    }

    @Test
    void anEndThatHasStoppedReadingGetsItsMessagesWhenItResumes() throws Exception {
        Channel channel = connect(other -> other.config().setAutoRead(false));
        channel.writeAndFlush("waiting").sync();
        assertThat(loop.submit(server.messages::size).get()).isZero();

        accepted.join().config().setAutoRead(true);
        channel.close().sync();

        assertThat(server.all()).containsExactly("waiting");
    }

    @Test
    void unreadBuffersAreReleased() throws Exception {
        Channel channel = connect(other -> other.config().setAutoRead(false));
        ByteBuf buffer = Unpooled.buffer().writeByte(1);

        channel.writeAndFlush(buffer).sync();
        channel.close().sync();

        assertThat(server.all()).isEmpty();
        assertThat(buffer.refCnt()).isZero();
    }

    @Test
    void aConnectionThatIsRefusedIsClosed() throws Exception {
        Channel channel = connect(Sockets::close);

        assertThat(client.all()).isEmpty();
        assertThat(channel.writeAndFlush("late").await().isSuccess()).isFalse();
    }

    @Test
    void bothEndsCloseWhenTheLoopStops() throws Exception {
        connect(other -> {});

        Sockets.stop(loop).sync();

        assertThat(client.all()).isEmpty();
        assertThat(server.all()).isEmpty();
    }
}
