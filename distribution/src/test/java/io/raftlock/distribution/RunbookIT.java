package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Runs the page's blocks in the unpacked archive as they stand, but for the loopback address. */
class RunbookIT {
    private final String host = Unpacked.ownNetwork() + 1;
    private Unpacked archive;

    static List<Section> sections() throws IOException {
        return Section.of("Runbook");
    }

    @BeforeEach
    void unpack(@TempDir Path folder) throws IOException {
        archive = Unpacked.in(Files.createDirectory(folder.resolve("with a blank")));
        archive.run("sed -i s/127.0.0.1/%s/ config/*.yaml".formatted(host));
    }

    @AfterEach
    void stopCluster() {
        run("bin/cluster stop");
    }

    @Test
    void aNewUserTakesALockInThreeWaysAndFreesOneByForce() throws IOException {
        Unpacked.assumeInstalled("curl", "jq");

        String output =
                run(String.join("", Section.of("Try it").stream().map(Section::script).toList()));

        assertThat(output)
                .contains(
                        "The console is at http://" + host,
                        "the job has ended with 76",
                        "the next job runs");
        assertThat(
                        Pattern.compile("has token (\\d+)")
                                .matcher(output)
                                .results()
                                .map(found -> Long.valueOf(found.group(1))))
                .as(output)
                .hasSize(3)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(run("cat data/*/node.log")).contains("the job hangs");
        assertThat(run("curl -fsSL http://127.0.0.1:7601/")).contains("<html");
        assertThat(
                        run(
                                "env -u JAVA_HOME bin/raft-lock run x --config config/node1.yaml -- printenv JAVA_HOME || echo unset"))
                .as("what the launcher leaves to a command")
                .isEqualToIgnoringNewLines("unset");
    }

    @ParameterizedTest
    @MethodSource("sections")
    void aBlockDoesWhatItsSectionSays(Section section) {
        run("bin/cluster start");
        run(section.script());

        String status =
                "for file in config/node*.yaml; do bin/raft-lock status --config $file && exit; done";
        String members = section.title().contains("five") ? "5" : "3";
        assertThat(run(status)).contains("%s of %s nodes answer".formatted(members, members));
    }

    private String run(String script) {
        return archive.run(script.replace("127.0.0.1", host));
    }
}
