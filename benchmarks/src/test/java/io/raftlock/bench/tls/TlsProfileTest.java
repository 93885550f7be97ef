package io.raftlock.bench.tls;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class TlsProfileTest {
    private static final String HANDLER = "io.netty.handler.ssl.SslHandler";

    @Test
    void theInnermostPartGetsTheSample() {
        assertThat(
                        TlsProfile.partOf(
                                List.of(
                                        "java.util.Arrays",
                                        "javax.crypto.Cipher",
                                        "sun.security.ssl.SSLCipher",
                                        HANDLER)))
                .contains("cipher");
        assertThat(TlsProfile.partOf(List.of("io.netty.buffer.PoolArena", HANDLER)))
                .contains("SslHandler");
    }

    @Test
    void whatIsDoneWithADecryptedRequestIsNoCostOfTls() {
        assertThat(
                        TlsProfile.partOf(
                                List.of("io.netty.channel.AbstractChannelHandlerContext", HANDLER)))
                .isEqualTo(TlsProfile.OTHER);
    }
}
