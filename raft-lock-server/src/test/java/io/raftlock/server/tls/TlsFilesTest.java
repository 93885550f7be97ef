package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;
import io.raftlock.server.LogLines;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.NodeConfig.Tls;
import io.raftlock.tls.Reloaded;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Files for TLS that can and cannot be used, on both ends. */
class TlsFilesTest {
    @TempDir private Path folder;

    private TrialFiles files;

    @BeforeEach
    void writeFiles() {
        files = TrialFiles.in(folder);
        files.write(
                "n1",
                files.authority()
                        .node(
                                "n1",
                                List.of("lock-1.example"),
                                TrialFiles.YESTERDAY,
                                TrialFiles.TOMORROW));
    }

    private static void requireRefused(TlsOptions options, String message) {
        RaftLockClient.Builder builder =
                RaftLockClient.builder().endpoints("127.0.0.1:1").tls(options);
        assertThatThrownBy(builder::build)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    private void requireRefusedByNode(String certificate, String key, String message) {
        Tls settings =
                new Tls(
                        files.certificate(certificate),
                        files.key(key),
                        files.certificate("ca"),
                        Tls.Mode.REQUIRED);
        assertThatThrownBy(() -> NodeTls.check(settings, /* requiresExtendedKeyUsage= */ true))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("tls: ")
                .hasMessageContaining(message);
    }

    @Test
    void aClientNamesTheFileThatItCannotUse() throws IOException {
        Path none = folder.resolve("none.pem");
        Path notes = Files.writeString(folder.resolve("notes.txt"), "just some notes");
        TlsOptions options = TlsOptions.defaults();

        requireRefused(options.authority(none), "none.pem does not exist");
        requireRefused(
                options.authority(notes), "notes.txt has no certificate, expected one in PEM");
        requireRefused(
                options.certificate(files.certificate("n1"), files.certificate("n1")),
                "n1.pem has no private key, expected one in PEM");
        requireRefused(
                options.store(notes, "secret".toCharArray()),
                "notes.txt is not a PKCS 12 file, or the password");
    }

    @Test
    void aNodeDoesNotStartWithWhatOthersWouldRefuse() {
        assertThatCode(
                        () ->
                                NodeTls.check(
                                        new Tls(
                                                files.certificate("n1"),
                                                files.key("n1"),
                                                files.certificate("ca"),
                                                Tls.Mode.REQUIRED),
                                        /* requiresExtendedKeyUsage= */ true))
                .doesNotThrowAnyException();
        requireRefusedByNode("n1", "ca", "ca.key is not the key of the certificate in");
        files.write(
                "billing",
                files.authority().client("billing", TrialFiles.YESTERDAY, TrialFiles.TOMORROW));
        requireRefusedByNode("billing", "billing", "it is not valid for server authentication");
        files.write(
                "old",
                files.authority()
                        .node(
                                "n1",
                                List.of("lock-1.example"),
                                TrialFiles.YESTERDAY,
                                TrialFiles.YESTERDAY.plusSeconds(1)));
        requireRefusedByNode("old", "old", "it has a certificate that expired on");
    }

    @Test
    void wrongNewFilesAreWarnedOfOnceAndTheFormerOnesStayInUse() throws IOException {
        Path file = Files.writeString(folder.resolve("value"), "1");
        try (LogLines log = new LogLines(Reloaded.class)) {
            Reloaded<Integer> value =
                    new Reloaded<>(List.of(file), () -> number(file), previous -> number(file));

            Files.writeString(file, "half writ");
            value.look();
            assertThat(log.lines()).isEmpty();
            value.look();
            value.look();
            assertThat(log.lines()).singleElement().asString().startsWith("no number");
            assertThat(value.get()).isEqualTo(1);

            Files.writeString(file, "2");
            value.look();
            assertThat(value.get()).isEqualTo(2);
            assertThat(log.lines()).hasSize(2).last().asString().startsWith("reloaded");
        }
    }

    @Test
    void suppliedCertificatesAreWatchedLikeFiles() {
        AtomicReference<String> text = new AtomicReference<>("1");
        Supplier<Integer> number = () -> Integer.valueOf(text.get());
        Reloaded<Integer> value = Reloaded.of(List.of(), List.of(number), number);

        text.set("unusable");
        value.look();
        assertThat(value.get()).isEqualTo(1);
        text.set("2");
        value.look();
        assertThat(value.get()).isEqualTo(2);
        requireRefused(TlsOptions.defaults().authorities(List::of), "no CA certificate to trust");
    }

    private static Integer number(Path file) {
        try {
            return Integer.valueOf(Files.readString(file));
        } catch (NumberFormatException wrong) {
            throw new IllegalArgumentException("no number", wrong);
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }
}
