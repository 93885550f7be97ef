package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Runs docs/tutorial.md in the unpacked archive, changing only the loopback address. */
class TutorialIT {
    private static final String KILL_JOBS_ON_EXIT =
            "trap 'kill -9 $(jobs -p) 2>/dev/null || true' EXIT\n";

    @Test
    void aDepositSurvivesTheLeaderAndALateOneIsRejected(@TempDir Path directory)
            throws IOException {
        String page = Files.readString(SourceTree.file("docs/tutorial.md"));
        String steps = page.substring(page.indexOf("\n## Start a cluster"));
        String script = String.join("", firstGroups("(?s)```sh\n(.*?)```", steps));
        String host = Unpacked.ownNetwork() + 1;
        Unpacked archive = Unpacked.withLinkedJars(directory);
        archive.run("sed -i s/127.0.0.1/%s/ config/*.yaml".formatted(host));

        try {
            String output = archive.run(KILL_JOBS_ON_EXIT + script.replace("127.0.0.1", host));

            String outcome = "(?m)^((?:Read|Wrote) \\d+|Rejected)";
            assertThat(firstGroups(outcome, output))
                    .as(output)
                    .endsWith("Wrote 157", "Rejected")
                    .isEqualTo(firstGroups(outcome, steps));
        } finally {
            archive.run("bin/cluster stop");
        }
    }

    private static List<String> firstGroups(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
    }
}
