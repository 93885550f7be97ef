package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.tls.PemFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

class CertsCommandTest {
    @TempDir private Path folder;

    private final CapturedProgram program = new CapturedProgram();

    @Test
    void theSameCommandAddsNodesWithoutAnotherAuthority() throws IOException {
        String out = folder.resolve("tls").toString();
        assertThat(program.run("certs", "--out", out, "n1=lock-1.example,::1")).isZero();
        Path authority = folder.resolve("tls/ca.pem");
        String before = Files.readString(authority);
        assertThat(program.run("certs", "--out", out, "n2=10.0.0.2", "--client", "billing"))
                .isZero();

        assertThat(authority).hasContent(before);
        for (String name : List.of("n1", "n2", "billing")) {
            assertThat(new PemFile(folder.resolve("tls/" + name + ".pem")).certificates())
                    .singleElement()
                    .matches(each -> each.getSubjectX500Principal().getName().equals("CN=" + name));
            assertThat(Files.getPosixFilePermissions(folder.resolve("tls/" + name + ".key")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void aClientWithTheNameOfANodeIsRefusedAndNothingWritten() {
        Path out = folder.resolve("tls");

        assertThat(program.run("certs", "--out", out.toString(), "n1=host", "--client", "n1"))
                .isEqualTo(2);
        assertThat(program.err()).contains("\"n1\" names both a node and a client");
        assertThat(out).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "a/b=host,         'found the name \"a/b\", expected 1 to 64 letters'",
        "ca=host,          and not ca",
        "n1=,              'found host \"\", expected a host name or an IP address'",
        "n1=b\u00FCcher.example, expected a host name or an IP address",
        "n1=10.0.0.1:7401, an IP address without a port",
        "n1=999.1.1.1,     four numbers from 0 to 255",
        "n1=10.0.1,        four numbers from 0 to 255",
        "--days=0,         'found 0 days, expected 1 to 3650'",
    })
    void whatCannotBeInACertificateIsRefusedAndNothingWritten(String argument, String message) {
        Path out = folder.resolve("tls");

        assertThat(program.run("certs", "--out", out.toString(), argument)).isEqualTo(2);
        assertThat(program.err()).contains(message);
        assertThat(out).doesNotExist();
    }

    @Test
    void aFileInPlaceOfTheDirectoryIsNamed() throws IOException {
        Path out = Files.createFile(folder.resolve("tls"));
        assertThat(program.run("certs", "--out", out.toString(), "--client", "billing"))
                .isEqualTo(2);
        assertThat(program.err()).contains("tls is a file: give --out a directory");
    }
}
