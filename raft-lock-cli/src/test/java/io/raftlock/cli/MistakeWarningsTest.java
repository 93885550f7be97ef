package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.LocalCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

class MistakeWarningsTest {
    @Test
    void rightsAndQuotasThatMatchNothingAreSetWithAWarning(@TempDir Path folder) throws Exception {
        try (LocalCluster node = LocalCluster.in(folder).start()) {
            assertThat(warnings(node, "quotas set locks 5 --client anybody")).isEmpty();
            assertThat(CapturedProgram.operating(node).run("users", "add", "billing", "--admin"))
                    .isZero();
            assertThat(warnings(node, "quotas set locks 5 --client billing")).isEmpty();
            assertThat(warnings(node, "quotas set locks 5 --client biling"))
                    .contains("no user \"biling\"");
            assertThat(warnings(node, "users grant billing acquire stock/")).isEmpty();
            for (String command :
                    List.of(
                            "users grant billing acquire",
                            "quotas set locks 5 --prefix",
                            "locks")) {
                assertThat(warnings(node, command + " stock/*"))
                        .containsOnlyOnce("no wildcards")
                        .contains("did you mean \"stock/\"");
            }
        }
    }

    private static String warnings(LocalCluster node, String command) {
        CapturedProgram program = CapturedProgram.operating(node);
        assertThat(program.run(command.split(" ", -1))).as(program.err()).isZero();
        return program.err();
    }
}
