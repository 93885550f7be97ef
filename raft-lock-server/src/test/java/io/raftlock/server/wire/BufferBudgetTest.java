package io.raftlock.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.LineBasedFrameDecoder;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class BufferBudgetTest {
    private static final int KIB = 1 << 10;

    private final BufferBudget budget = new BufferBudget(100 * KIB);
    private final List<String> dropped = new ArrayList<>();

    private BufferBudget.Share holding(String name, int bytes) {
        BufferBudget.Share share = budget.newShare(() -> dropped.add(name));
        share.add(bytes);
        budget.enforce();
        return share;
    }

    @Test
    void theClientThatHasGoneLongestWithoutReadingIsDropped() {
        BufferBudget.Share reader = holding("reader", 45 * KIB);
        BufferBudget.Share stuck = holding("stuck", 20 * KIB);
        reader.advance(KIB);
        holding("newer", 25 * KIB);
        stuck.add(5 * KIB);
        assertThat(dropped).isEmpty();

        holding("newest", 20 * KIB);

        assertThat(dropped).containsExactly("stuck");
    }

    @Test
    void aSmallAnswerThatAwaitsItsTurnIsSafe() {
        holding("keep-alive", 100);
        holding("grant", 2 * KIB);
        holding("flood", 200 * KIB);

        assertThat(dropped).containsExactly("flood");
    }

    @Test
    void aClosedShareCountsNoMore() {
        BufferBudget.Share gone = holding("gone", 90 * KIB);
        gone.close();
        gone.add(90 * KIB);
        holding("next", 90 * KIB);

        assertThat(dropped).isEmpty();
    }

    @Test
    void onceHalfTheBudgetIsSpentEveryClientWithUnreadAnswersMustReadFirst() {
        BufferBudget.Share reader = holding("reader", 100);
        BufferBudget.Share slow = holding("slow", 2 * KIB);
        assertThat(slow.isBacklogged()).isFalse();

        BufferBudget.Share crowd = holding("crowd", 60 * KIB);
        assertThat(slow.isBacklogged()).isTrue();
        assertThat(reader.isBacklogged()).isFalse();

        crowd.close();
        assertThat(slow.isBacklogged()).isFalse();
    }

    @Test
    void sendingRequestsDoesNotCountAsReading() {
        EmbeddedChannel sender = connection();
        EmbeddedChannel newer = connection();
        sender.writeAndFlush(Unpooled.wrappedBuffer(new byte[45 * KIB]));
        newer.writeAndFlush(Unpooled.wrappedBuffer(new byte[45 * KIB]));
        sender.writeInbound(Unpooled.wrappedBuffer(new byte[2 * KIB], new byte[] {'\n'}));

        newer.writeAndFlush(Unpooled.wrappedBuffer(new byte[20 * KIB]));

        assertThat(List.of(sender, newer))
                .map(EmbeddedChannel::isOpen)
                .containsExactly(false, true);
    }

    /** Returns a connection whose requests are lines, and whose client never reads. */
    private EmbeddedChannel connection() {
        EmbeddedChannel channel =
                new EmbeddedChannel(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void flush(ChannelHandlerContext ctx) {}
                        },
                        new LineBasedFrameDecoder(1 << 20),
                        new ChannelInboundHandlerAdapter());
        BufferMeter.install(budget, channel, new ConnectionLog("test port"), 40 * KIB);
        return channel;
    }

    @Test
    void unreadResponsesAndUnfinishedRequestsShareTheBudget() {
        EmbeddedChannel finished = connection();
        EmbeddedChannel unfinished = connection();
        EmbeddedChannel deaf = connection();
        finished.writeInbound(Unpooled.wrappedBuffer(new byte[35 * KIB], new byte[] {'\n'}));
        unfinished.writeInbound(Unpooled.wrappedBuffer(new byte[500 * KIB]));
        deaf.writeAndFlush(Unpooled.wrappedBuffer(new byte[50 * KIB]));
        assertThat(List.of(finished, unfinished, deaf)).allMatch(EmbeddedChannel::isOpen);

        deaf.writeAndFlush(Unpooled.wrappedBuffer(new byte[20 * KIB]));
        assertThat(List.of(finished, unfinished, deaf))
                .map(EmbeddedChannel::isOpen)
                .containsExactly(true, false, true);

        deaf.writeAndFlush(Unpooled.wrappedBuffer(new byte[40 * KIB]));
        assertThat(deaf.isOpen()).isFalse();
        assertThat(finished.finishAndReleaseAll()).isTrue();
    }
}
