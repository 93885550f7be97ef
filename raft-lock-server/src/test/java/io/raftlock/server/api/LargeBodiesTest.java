package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Unfinished bodies take a bounded amount of memory. */
class LargeBodiesTest {
    private final LargeBodies large = new LargeBodies();
    private final List<EmbeddedChannel> channels = new ArrayList<>();

    private EmbeddedChannel begin(int bytes) {
        EmbeddedChannel channel = new EmbeddedChannel(new BoundedBody(large));
        channels.add(channel);
        channel.writeInbound(
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/v1/keep-alive"),
                new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[bytes])));
        return channel;
    }

    @AfterEach
    void finish() {
        for (EmbeddedChannel channel : channels) {
            if (channel.isOpen()) {
                channel.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
                channel.finishAndReleaseAll();
            }
        }
    }

    @Test
    void theOldestUnfinishedLargeBodyMakesRoom() {
        EmbeddedChannel small = begin(LargeBodies.THRESHOLD_BYTES);
        EmbeddedChannel finished = begin(BoundedBody.MAX_BYTES);
        finished.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
        EmbeddedChannel oldest = begin(LargeBodies.THRESHOLD_BYTES + 1);
        for (int count = 0; count < LargeBodies.MAX_AT_ONCE; count++) {
            begin(LargeBodies.THRESHOLD_BYTES + 1);
        }

        assertThat(channels.stream().filter(each -> !each.isOpen())).containsExactly(oldest);
        assertThat(small.isOpen()).isTrue();
    }
}
