package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.raftlock.server.wire.Sockets;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.Set;

class InboundLoopsTest {
    @Test
    void aPeerThatKeepsReconnectingUsesOneLoopAndSharesNone() throws Exception {
        InboundLoops loops = new InboundLoops(4);
        try {
            Channel lasting = loops.register(new NioSocketChannel()).sync().channel();
            Set<EventLoop> used = new HashSet<>();
            for (int i = 0; i < 10; i++) {
                Channel brief = loops.register(new NioSocketChannel()).sync().channel();
                used.add(brief.eventLoop());
                brief.close().sync();
            }

            assertThat(used).hasSize(1).doesNotContain(lasting.eventLoop());
        } finally {
            Sockets.stop(loops);
        }
    }
}
