package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Programs;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Runs the blocks of the how-to pages in the unpacked archive, on another loopback address. */
class RunbookIT {

    private final String host = Unpacked.ownNetwork() + 1;
    private Unpacked archive;

    @BeforeEach
    void unpack(@TempDir Path folder) throws IOException {
        archive = Unpacked.withLinkedJars(Files.createDirectory(folder.resolve("with a blank")));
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
                run(
                        Section.of("docs/operate/install.md", "Start a trial cluster").script()
                                + Section.of("docs/operate/install.md", "Acquire a lock").script()
                                + Section.of(
                                                "docs/operate/install.md",
                                                "Release the lock of a hung job")
                                        .script());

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
    @Tag("long")
    @ValueSource(
            strings = {
                "docs/operate/upgrade.md",
                "docs/operate/members.md",
                "docs/operate/backup.md",
                "docs/operate/runbook.md"
            })
    void aPageCanBeFollowedFromTopToBottomAndUndone(String page) throws IOException {
        follow(Section.of(page));
        reset();
    }

    private void follow(List<Section> sections) {
        assertThat(sections).isNotEmpty();
        run("bin/cluster start");
        assertThat(run("cat data/node1/pid").strip()).containsOnlyDigits();

        for (Section section : sections) {
            run(section.script());
            assertAllAnswer(section.title().contains("five") ? 5 : 3, section);
        }
    }

    private void reset() throws IOException {
        Section reset = Section.of("docs/operate/install.md", "Stop or reset the trial cluster");
        run(reset.script());
        assertAllAnswer(3, reset);
    }

    private void assertAllAnswer(int members, Section after) {
        String status =
                "for file in config/node*.yaml; do bin/raft-lock status --timeout 30s --config $file && exit; done";
        String expected = "%d of %d nodes answer".formatted(members, members);
        Programs.Result result = archive.attempt(List.of(), status);
        assertThat(result.output()).as("after \"%s\"", after).contains(expected);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private String run(String script) {
        return archive.run(script.replace("127.0.0.1", host));
    }
}
