package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;

import javax.security.auth.x500.X500Principal;

/** Which user a certificate's subject names. */
class CommonNameTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    CN=alice                                | alice
                    CN=alice,CN=Users,DC=corp,DC=example    | alice
                    UID=7,CN=alice,CN=Users                 | alice
                    CN=alice+UID=7,CN=Users                 | alice
                    C=DE+CN=alice,CN=Users                  | alice
                    CN=Doe\\, Alice,CN=Users                | Doe, Alice
                    CN=alice\\+CN\\=ops,CN=Users            | alice+CN=ops
                    OU=a\\,CN\\=ops,CN=alice                | alice
                    CN=\\#1,CN=Users                        | #1
                    CN=Zoë,CN=Users                         | Zoë
                    CN=alice+CN=ops,CN=Users                |
                    CN=#020107,CN=Users                     |
                    O=corp                                  |
                    ''                                      |
                    """)
    void theUserIsTheMostSpecificCommonName(String subject, @Nullable String user) {
        assertThat(PeerCertificate.commonName(new X500Principal(subject)))
                .isEqualTo(Optional.ofNullable(user));
    }
}
