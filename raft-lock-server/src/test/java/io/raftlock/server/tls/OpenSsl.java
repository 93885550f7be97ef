package io.raftlock.server.tls;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.harness.host.Programs;
import io.raftlock.server.Patience;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Makes keys and certificates in a folder with OpenSSL 3. Skips the test if that is missing. */
public record OpenSsl(Path folder) {
    public OpenSsl {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                                .anyMatch(each -> Files.isExecutable(Path.of(each, "openssl")))
                        && Programs.attempt(List.of("openssl", "version"))
                                .output()
                                .startsWith("OpenSSL 3"),
                "needs OpenSSL 3");
    }

    /** Runs a shell script in the folder. */
    public void run(String script) {
        Programs.check(
                Patience.LONG, List.of("sh", "-ec", "cd \"$0\"; " + script, folder.toString()), "");
    }

    /** Has {@code ca.key} sign {@code NAME.pem} for the key in {@code NAME.key}. */
    public void sign(String name, String subject, String... extensions) {
        run(
                """
                printf '%3$s\\n' >%1$s.ext
                openssl req -new -key %1$s.key -subj '%2$s' -out %1$s.csr
                openssl x509 -req -in %1$s.csr -CA ca.pem -CAkey ca.key -extfile %1$s.ext \\
                    -days 1 -out %1$s.pem
                """
                        .formatted(name, subject, String.join("\\n", extensions)));
    }
}
