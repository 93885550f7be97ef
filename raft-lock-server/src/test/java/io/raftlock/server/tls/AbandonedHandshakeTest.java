package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AbandonedHandshakeTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itIsNoFailureAndNoReasonForPlaintext(boolean isOptional) throws Exception {
        HandshakeLog log = new HandshakeLog();
        TlsLinks links =
                new TlsLinks(SslContextBuilder.forClient().build()::newHandler, isOptional, log);

        for (int attempt = 0; attempt < 2; attempt++) {
            EmbeddedChannel channel = new EmbeddedChannel();
            links.secure(channel.pipeline(), "n2", 7401);
            assertThat(channel.pipeline().get(SslHandler.class)).isNotNull();
            channel.finishAndReleaseAll();
        }

        assertThat(log.failures()).isZero();
    }
}
