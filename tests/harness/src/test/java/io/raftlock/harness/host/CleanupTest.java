package io.raftlock.harness.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class CleanupTest {
    @TempDir private Path folder;

    @Test
    void aProcessThatOnlyHasTheIdOfAnotherIsNotEnded() throws Exception {
        Process process = new ProcessBuilder("sleep", "60").start();
        try {
            TearDown.remove(
                    Leftover.process(new ProcessIdentity(process.pid(), "long ago@elsewhere")));
            assertThat(process.isAlive()).isTrue();
            TearDown.remove(Leftover.process(ProcessIdentity.of(process.pid()).orElseThrow()));
            assertThat(process.waitFor()).isEqualTo(137);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void whatDoesNotLookAsIfARunHadMadeItIsNotRemoved() throws Exception {
        Path file = Files.createFile(folder.resolve("precious"));
        Path group = Path.of("/sys/fs/cgroup/freezer/others");
        for (Leftover other :
                List.of(
                        Leftover.file(file),
                        Leftover.folder(folder),
                        Leftover.namespace("others"),
                        Leftover.cgroup(group))) {
            assertThatThrownBy(() -> TearDown.remove(other))
                    .isInstanceOf(IllegalStateException.class);
        }
        assertThat(file).exists();
    }

    @Test
    void aMountThatIsNotOfALoopDeviceIsNotRemoved() throws Exception {
        // What is in use cannot be unmounted, whatever is tried.
        try (InputStream inUse = Files.newInputStream(Path.of("/proc/self/status"))) {
            assertThatThrownBy(() -> TearDown.remove(Leftover.mount(Path.of("/proc"))))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageStartingWith("is not on a loop device");
        }
    }

    @Test
    void aFolderGoesWithTheRunAndSoDoesWhatIsInIt() throws Exception {
        try (Cleanup cleanup = Cleanup.open(folder)) {
            Path made = Files.createDirectories(cleanup.folder("tools").resolve("deep"));
            Files.createFile(made.resolve("file"));
            Path unused = cleanup.folder("never-made");
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aRunThatIsClosedTakesNothingMore() {
        Cleanup cleanup = Cleanup.open(folder);
        cleanup.close();
        assertThatThrownBy(() -> cleanup.namespace("late")).hasCauseInstanceOf(IOException.class);
        cleanup.close();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aLineIsReadBackAsItWasWritten() {
        Leftover leftover = Leftover.process(ProcessIdentity.ofThis());
        assertThat(Leftover.parse(leftover.line())).isEqualTo(leftover);
        assertThatThrownBy(() -> Leftover.namespace("a\tb"))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
