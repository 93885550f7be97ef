package io.raftlock.server.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.server.raft.NodeStartException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Who may read a data directory. */
class PrivateDirectoryTest {
    @TempDir private Path folder;

    private static void chmod(String mode, Path path) throws IOException {
        Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((Integer) Files.getAttribute(path, "unix:mode") % 4096);
    }

    private static void open(Path root) throws Exception {
        try (DataDirectory directory = DataDirectory.open(root, "locks", "n1")) {
            directory.saveMembership("members");
        }
    }

    @Test
    void aNewDirectoryIsForItsOwnerAlone() throws Exception {
        Path root = folder.resolve("var/data");

        open(root);

        assertThat(mode(root)).isEqualTo("700");
        assertThat(mode(folder.resolve("var")))
                .isEqualTo(mode(Files.createDirectory(folder.resolve("ordinary"))));
        for (String entry : List.of("log", "meta", "snapshot", "identity", "membership", "lock")) {
            assertThat(mode(root.resolve(entry))).as(entry).endsWith("0");
        }
    }

    @Test
    void anOlderDirectoryIsClosedToOthersAndKeepsItsGroup() throws Exception {
        open(folder);
        Path kept = Files.createDirectory(folder.resolve("replaced-1"));
        chmod("2775", folder);
        chmod("755", folder.resolve("log"));
        chmod("755", kept);

        open(folder);

        assertThat(mode(folder)).isEqualTo("2770");
        assertThat(mode(folder.resolve("log"))).isEqualTo("750");
        assertThat(mode(kept)).isEqualTo("750");
    }

    @Test
    void aLinkIsFollowedOnlyIfItIsAPart() throws Exception {
        Path root = folder.resolve("data");
        open(root);
        Path log = Files.move(root.resolve("log"), folder.resolve("fast-disk"));
        Path notes = Files.createDirectory(folder.resolve("notes"));
        Files.createSymbolicLink(root.resolve("log"), log);
        Files.createSymbolicLink(root.resolve("notes"), notes);
        chmod("755", log);
        chmod("755", notes);

        open(root);

        assertThat(mode(log)).isEqualTo("750");
        assertThat(mode(notes)).isEqualTo("755");
    }

    @Test
    void aDirectoryThatIsNamedByMistakeIsLeftAsItIs() throws IOException {
        Files.writeString(folder.resolve("index.html"), "");
        chmod("755", folder);

        assertThatThrownBy(() -> open(folder)).isInstanceOf(NodeStartException.class);

        assertThat(mode(folder)).isEqualTo("755");
    }
}
