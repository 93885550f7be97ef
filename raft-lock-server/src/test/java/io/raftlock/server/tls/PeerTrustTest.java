package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.tls.Identity;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.TlsFailure;

import org.junit.jupiter.api.Test;

import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

import javax.crypto.BadPaddingException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Whose certificates are accepted, and what is said of the others. */
class PeerTrustTest {
    private static final Instant NOW = Instant.now();
    private static final Instant EARLIER = NOW.minus(Duration.ofDays(2));
    private static final Instant LATER = NOW.plus(Duration.ofDays(2));
    private static final List<String> HOSTS = List.of("lock-1.example");

    private final TrialAuthority authority = TrialAuthority.create(EARLIER, LATER);
    private final PeerTrust trust = PeerTrust.of(authority.own().chain());
    private final Identity node = authority.node("n1", HOSTS, EARLIER, LATER);
    private final Identity client = authority.client("billing", EARLIER, LATER);

    private static X509Certificate[] of(Identity identity) {
        return identity.chain().toArray(X509Certificate[]::new);
    }

    private static void requireRefused(PeerTrust by, Identity caller, String sentence) {
        assertThatThrownBy(() -> by.checkClientTrusted(of(caller), "EC"))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining(sentence);
    }

    @Test
    void whatTheAuthorityHasSignedIsAcceptedForItsUse() {
        assertThatCode(() -> trust.checkServerTrusted(of(node), "UNKNOWN"))
                .doesNotThrowAnyException();
        assertThatCode(() -> trust.checkClientTrusted(of(client), "EC")).doesNotThrowAnyException();
        assertThatCode(() -> trust.forNodes().checkClientTrusted(of(node), "EC"))
                .doesNotThrowAnyException();
    }

    @Test
    void aClientCannotActAsANode() {
        requireRefused(
                trust.forNodes(),
                client,
                "it is not valid for server authentication, which a node's");
    }

    @Test
    void aCertificateThatIsNotValidNowIsRefusedWithTheDay() {
        requireRefused(
                trust,
                authority.client("billing", EARLIER, Instant.parse("2026-01-02T03:04:05Z")),
                "has a certificate that expired on 2026-01-02");
        requireRefused(
                trust,
                authority.client("billing", Instant.parse("2051-01-02T03:04:05Z"), LATER),
                "has a certificate that is not valid until 2051-01-02: check the clocks");
    }

    @Test
    void whoGivesUpDuringTheHandshakeCountsAsClosed() {
        SSLException unreadable =
                new SSLHandshakeException("Insufficient buffer remaining for AEAD cipher fragment");
        unreadable.initCause(new BadPaddingException());
        SSLException closed = new SSLException("closed", new ClosedChannelException());

        assertThat(TlsFailure.isClosed(unreadable)).isTrue();
        assertThat(TlsFailure.isClosed(closed)).isTrue();
        assertThat(TlsFailure.isClosed(new SSLException("fatal alert: unknown_ca"))).isFalse();
    }

    @Test
    void aCertificateOfAnotherAuthorityIsRefused() {
        TrialAuthority another = TrialAuthority.create(EARLIER, LATER);
        requireRefused(
                trust,
                another.client("billing", EARLIER, LATER),
                "has a certificate from an untrusted CA: CN=raft-lock trial");
    }
}
