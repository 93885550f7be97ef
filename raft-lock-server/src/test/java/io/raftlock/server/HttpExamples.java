package io.raftlock.server;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.harness.host.Programs;

import java.util.List;

/** What the tests of the programs in examples/http share. */
public final class HttpExamples {
    private HttpExamples() {}

    /** Skips the test unless the programs that the example needs are installed. */
    public static void assumeInstalled(String example) {
        String probe =
                switch (example) {
                    case "lock.py" -> "python3 --version";
                    case "lock.mjs" -> "node -e fetch";
                    default -> "curl --json {} --version && jq --version";
                };
        assumeTrue(Programs.attempt(List.of("sh", "-c", probe)).exitCode() == 0, "needs: " + probe);
    }
}
