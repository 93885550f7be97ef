package io.raftlock.server.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class SecretRedactionTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    admin-secret:swordfish     | found no space after the colon
                    admin-secret: “swordfish”  | found typographic quotes
                    admin-secret: my$swordfish | found a dollar sign
                    admin-secret: "swordfish   | line 2, column 15
                    admin-secret: @swordfish   | put such a value in quotes
                    admin-secret swordfish     | line 2, column 1
                    ' admin-secret: swordfish' | line 2, column 14
                    """)
    void aSyntaxErrorIsReportedWithoutTheSecret(String line, String problem, @TempDir Path folder)
            throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("node.yaml"),
                        """
                        node-id: n1
                        %s
                        data-dir: data
                        members:
                          - {id: n1, raft: '127.0.0.1:7101', client: '127.0.0.1:7401'}
                        """
                                .formatted(line));

        assertThatThrownBy(() -> new ConfigLoader(file, variable -> null).node())
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(problem)
                .hasMessageNotContaining("swordfish");
    }
}
