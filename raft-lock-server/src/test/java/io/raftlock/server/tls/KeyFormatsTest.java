package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.tls.Identity;
import io.raftlock.tls.PemFile;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;

/** Private keys as other programs write them. */
class KeyFormatsTest {
    @TempDir private Path folder;

    private TrialFiles files;
    private OpenSsl openssl;

    @BeforeEach
    void createAuthority() {
        openssl = new OpenSsl(folder);
        files = TrialFiles.in(folder);
    }

    @ParameterizedTest
    @CsvSource({
        "genrsa -traditional 2048,                 RSA PRIVATE KEY",
        "genrsa 2048,                              PRIVATE KEY",
        "ecparam -genkey -name prime256v1 -noout,  EC PRIVATE KEY",
        "ecparam -genkey -name prime256v1,         EC PARAMETERS",
        "ecparam -genkey -name secp384r1,          EC PARAMETERS",
        "ecparam -genkey -name secp521r1 -noout,   EC PRIVATE KEY",
        "genpkey -algorithm ed25519,               PRIVATE KEY"
    })
    void aKeyIsReadAloneOrBesideItsCertificateWithEitherLineEnding(String command, String label)
            throws IOException {
        openssl.run("openssl " + command + " >n1.key");
        openssl.sign("n1", "/CN=n1", "extendedKeyUsage=serverAuth");
        String key = Files.readString(files.key("n1"));
        String certificate = Files.readString(files.certificate("n1"));
        assertThat(key).startsWith("-----BEGIN " + label);

        Identity alone = Identity.read(files.certificate("n1"), files.key("n1"));

        for (String both : Arrays.asList(key + certificate, certificate + key)) {
            Path file = Files.writeString(folder.resolve("both"), both.replace("\n", "\r\n"));
            assertThat(Identity.read(file, file)).isEqualTo(alone);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"pkey -aes128", "ec -aes128"})
    void anEncryptedKeySaysHowToDecryptIt(String command) {
        openssl.run("openssl " + command + " -passout pass:secret -in ca.key -out n1.key");

        assertThatThrownBy(() -> new PemFile(files.key("n1")).privateKey())
                .hasMessageContaining(
                        "has an encrypted key: decrypt it with \"openssl pkey -in n1");
    }

    @Test
    void anUnsupportedCurveIsNotReportedAsTheWrongKey() {
        openssl.run("openssl ecparam -genkey -name secp256k1 >n1.key");
        openssl.sign("n1", "/CN=n1", "extendedKeyUsage=serverAuth");

        assertThatThrownBy(() -> Identity.read(files.certificate("n1"), files.key("n1")))
                .hasMessageContaining("P-256, P-384 or P-521");
    }

    @Test
    void aTruncatedKeyIsRefusedWithTheNameOfItsFile() throws IOException {
        openssl.run("openssl ec -in ca.key -outform DER -out key.der");
        byte[] der = Files.readAllBytes(folder.resolve("key.der"));

        for (int length = 0; length < der.length; length++) {
            Files.writeString(
                    files.key("n1"),
                    "-----BEGIN EC PRIVATE KEY-----\n%s\n-----END EC PRIVATE KEY-----\n"
                            .formatted(
                                    Base64.getEncoder()
                                            .encodeToString(Arrays.copyOf(der, length))));
            assertThatThrownBy(() -> new PemFile(files.key("n1")).privateKey())
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("n1.key has an EC key that is damaged");
        }
    }
}
