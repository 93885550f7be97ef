package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.LogLines;
import io.raftlock.tls.PemFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** When a node warns that certificates expire, and of which. */
class ValidityTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private static Instant day(int number) {
        return START.plus(Duration.ofDays(number));
    }

    @ParameterizedTest
    @CsvSource({"PT1H, PT12M", "P1D, PT4H48M", "P90D, P18D", "P365D, P30D", "P3650D, P30D"})
    void theNoticeIsScaledToTheLifetime(Duration lifetime, Duration notice) {
        Instant until = START.plus(lifetime);
        Validity validity = new Validity(START, until);

        assertThat(validity.isExpiring(until.minus(notice))).isFalse();
        assertThat(validity.isExpiring(until.minus(notice).plusSeconds(1))).isTrue();
        assertThat(validity.isExpiring(until.plusSeconds(1))).isTrue();
    }

    @Test
    void theLogWarnsDailyAndAtExpiry() {
        CertificateStatus status =
                new CertificateStatus(
                        new Validity(START, day(10)), new Validity(START, day(999)), false);
        ExpiryLog expiry = new ExpiryLog();
        try (LogLines log = new LogLines(ExpiryLog.class)) {
            for (int hour = 0; hour < 11 * 24; hour++) {
                expiry.check(status, START.plus(Duration.ofHours(hour)));
            }

            String line =
                    "the node's certificate %s at 2030-01-11T00:00:00Z: renew it (docs/operate/security.md)";
            assertThat(log.lines())
                    .containsExactly(
                            line.formatted("expires"),
                            line.formatted("expires"),
                            line.formatted("expired"));
        }
    }

    @Test
    void onlyTheAuthorityOfTheNodeCounts() {
        TrialAuthority own = TrialAuthority.create(START, day(20));
        List<X509Certificate> trusted =
                List.of(
                        TrialAuthority.create(START, day(1)).own().chain().get(0),
                        own.own().chain().get(0),
                        TrialAuthority.create(START, day(30)).own().chain().get(0));
        List<X509Certificate> chain = own.node("n1", List.of("a"), START, day(5)).chain();

        assertThat(Validity.ofIssuers(chain, trusted).until()).isEqualTo(day(20));
    }

    @Test
    void anIntermediateThatExpiresBeforeTheRootCounts(@TempDir Path folder) {
        new OpenSsl(folder)
                .run(
                        """
                        new() {
                            name=$1 days=$2; shift 2
                            openssl req -x509 -newkey ed25519 -nodes -keyout $name.key \\
                                -subj /CN=$name -days $days -out $name.pem "$@"
                        }
                        new root 30
                        new issuing 2 -CA root.pem -CAkey root.key
                        new node 9 -CA issuing.pem -CAkey issuing.key
                        cat issuing.pem >>node.pem
                        """);
        List<X509Certificate> chain = new PemFile(folder.resolve("node.pem")).certificates();

        assertThat(
                        Validity.ofIssuers(
                                chain, new PemFile(folder.resolve("root.pem")).certificates()))
                .isEqualTo(Validity.of(chain.get(1)));
    }
}
