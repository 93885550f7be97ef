package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.ImmediateExecutor;
import io.raftlock.client.TlsOptions;
import io.raftlock.server.Patience;
import io.raftlock.tls.Identity;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.TlsClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

class HostVerificationTest {
    private final Instant earlier = Instant.now().minus(Duration.ofDays(2));
    private final Instant later = Instant.now().plus(Duration.ofDays(2));

    private final TrialAuthority authority = TrialAuthority.create(earlier, later);

    @ParameterizedTest
    @CsvSource({
        "a_b, a_b",
        "A_b.example, a_B.example.",
        "*.a_b.example, n1.a_b.example",
        "a-b, a-b"
    })
    void aCertificateForTheHostIsAccepted(String name, String host) throws IOException {
        assertThat(shakeHands(authority, name, host)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "a_c, a_b",
        "a-b, a_b",
        "a_b, a-b",
        "a_b, a_b.example",
        "*, a_b",
        "*.example, a_b.example",
        "*.c.example, n1.a_b.c.example"
    })
    void aCertificateForAnotherHostIsRefused(String name, String host) {
        assertThatThrownBy(() -> shakeHands(authority, name, host))
                .hasMessageContaining("has a certificate for %s, not for %s", name, host);
    }

    @Test
    void aHostWithAnUnderscoreStillNeedsATrustedAuthority() {
        assertThatThrownBy(() -> shakeHands(TrialAuthority.create(earlier, later), "a_b", "a_b"))
                .hasMessageContaining("untrusted CA");
    }

    @ParameterizedTest
    @CsvSource({
        "n1.example, LocalHost:1, localhost",
        "n_1, 127.0.0.1:1, 127.0.0.1",
        "10.0.0.1, [::1]:1, ::1",
        "fd00::1, a_b:1, a_b"
    })
    void anEndpointIsVerifiedAgainstTheServerName(String name, String endpoint, String host)
            throws IOException {
        TlsClient client = trusting().withServerName(name, List.of(endpoint));

        assertThat(shakeHands(authority, name, client, host)).isTrue();
        assertThatThrownBy(() -> shakeHands(authority, host, client, host))
                .hasMessageContaining("not for " + name);
        assertThatThrownBy(
                        () -> shakeHands(TrialAuthority.create(earlier, later), name, client, host))
                .hasMessageContaining("untrusted CA");
    }

    @Test
    void otherAddressesAreVerifiedAgainstTheirOwnHost() throws IOException {
        TlsClient client = trusting().withServerName("n1", List.of("localhost:1", "n2:2"));

        assertThat(shakeHands(authority, "n2", client, "n2")).isTrue();
        assertThatThrownBy(() -> shakeHands(authority, "n1", client, "n2"))
                .hasMessageContaining("has a certificate for n1, not for n2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "*", "*.example", "n1:7401", "n1,n2", "https://n1", "a..b"})
    void aServerNameMustBeAHost(String name) {
        assertThatThrownBy(() -> TlsOptions.defaults().serverName(name))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected a host name or an IP address without a port");
    }

    private TlsClient trusting() {
        return new TlsClient(PeerTrust.of(authority.own().chain()), null);
    }

    private boolean shakeHands(TrialAuthority issuer, String name, String host) throws IOException {
        return shakeHands(issuer, name, trusting(), host);
    }

    private boolean shakeHands(TrialAuthority issuer, String name, TlsClient caller, String host)
            throws IOException {
        Identity node = issuer.node("n1", List.of(name), earlier, later);
        EmbeddedChannel server =
                new EmbeddedChannel(
                        SslContextBuilder.forServer(node.key(), node.chain())
                                .sslProvider(SslProvider.JDK)
                                .build()
                                .newHandler(ByteBufAllocator.DEFAULT));
        SslHandler tls =
                caller.handler(
                        ByteBufAllocator.DEFAULT,
                        host,
                        1,
                        ImmediateExecutor.INSTANCE,
                        Patience.LONG);
        EmbeddedChannel client = new EmbeddedChannel(tls);
        deliver(client, server);
        deliver(server, client);
        return tls.handshakeFuture().isSuccess();
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }
}
