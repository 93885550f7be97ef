package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.util.Endpoint;

import io.netty.channel.embedded.EmbeddedChannel;
import io.raftlock.server.LogLines;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.SocketException;

class CloseOnErrorTest {
    private static final Introductions MEMBER =
            new Introductions() {
                @Override
                public String own() {
                    return "node=n1";
                }

                @Override
                public @Nullable String checkCaller(String introduction) {
                    return null;
                }

                @Override
                public @Nullable String checkPeer(String introduction) {
                    return null;
                }
            };

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResetIsLoggedOnlyIfThePeerHadAnswered(boolean hasAnswered) {
        Endpoint peer = new Endpoint("127.0.0.1", 1);
        EmbeddedChannel channel = new EmbeddedChannel();
        OutboundConnection connection =
                new OutboundConnection(
                        channel,
                        TransportSecurity.PLAIN.writer(channel),
                        new Link(peer, peer, LinkFaults.NONE),
                        new FailureDetector(),
                        MEMBER);
        channel.pipeline().addLast(connection, CloseOnError.INSTANCE);
        connection.introduce();
        if (hasAnswered) {
            channel.writeInbound(Frame.of(0, IntroductionText.encodeResponse(1, 1, "node=n2")));
        }

        try (LogLines log = new LogLines(CloseOnError.class)) {
            channel.pipeline().fireExceptionCaught(new SocketException("Connection reset"));

            assertThat(log.lines()).hasSize(hasAnswered ? 1 : 0);
            assertThat(channel.isOpen()).isFalse();
        }
    }
}
