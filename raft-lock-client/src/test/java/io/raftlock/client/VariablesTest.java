package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import static java.nio.charset.StandardCharsets.UTF_16;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The builder takes its settings from the variables that the commands read. */
class VariablesTest {
    @TempDir private Path folder;

    private static RaftLockClient.Builder builder(Map<String, String> variables) {
        return RaftLockClient.builder().endpoints("127.0.0.1:1").fromEnvironment(variables);
    }

    private static Map<String, String> login(Path secret) {
        return Map.of("RAFT_LOCK_USER", "billing", "RAFT_LOCK_SECRET_FILE", secret.toString());
    }

    @Test
    void aVariableReplacesItsSettingUnlessItIsBlank() {
        assertThat(builder(Map.of("RAFT_LOCK_ENDPOINTS", " a:1, b:2\nc:3\r\n")))
                .asString()
                .endsWith("a:1, b:2, c:3]");
        assertThat(builder(Map.of("RAFT_LOCK_ENDPOINTS", " ", "RAFT_LOCK_USER", "")))
                .asString()
                .endsWith("127.0.0.1:1]");
    }

    @Test
    void aSecretSavedOnWindowsIsTheSameOrNamesTheCause() throws IOException {
        Path file = Files.writeString(folder.resolve("secret"), "\ufeffs3cret\r\n");
        assertThat(builder(login(file)))
                .extracting("credentials")
                .isEqualTo(new Credentials("billing", "s3cret"));

        Files.writeString(file, "s3cret", UTF_16);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder(login(file)))
                .withMessageContainingAll("RAFT_LOCK_SECRET_FILE", "UTF-8")
                .withMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @CsvSource({
        "ENDPOINTS, lock1, RAFT_LOCK_ENDPOINTS",
        "USER, billing, RAFT_LOCK_SECRET_FILE",
        "SECRET_FILE, billing.secret, RAFT_LOCK_USER",
        "CERT, billing.pem, RAFT_LOCK_KEY",
        "SERVER_NAME, two words, RAFT_LOCK_SERVER_NAME",
        "CA, missing.pem, missing.pem does not exist"
    })
    void aMistakeIsNamed(String variable, String value, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder(Map.of("RAFT_LOCK_" + variable, value)).build().close())
                .withMessageContaining(message);
    }
}
