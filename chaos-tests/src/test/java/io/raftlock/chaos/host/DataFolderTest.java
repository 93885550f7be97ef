package io.raftlock.chaos.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

class DataFolderTest {
    @TempDir Path top;
    private Path folder;
    private Path config;
    private DataFolder data;

    @BeforeEach
    void fill() throws IOException {
        folder = Files.createDirectory(top.resolve("data"));
        Files.writeString(folder.resolve("vote"), "old");
        config = top.resolve("node.yaml");
        Files.writeString(config, config(folder));
        data = new DataFolder(folder, config);
    }

    private static String config(Path dataDir) {
        return "node-id: n1\ndata-dir: \"%s\"\n".formatted(dataDir);
    }

    /** As the node finds it by its configuration. */
    private Path named() throws IOException {
        return Path.of(Files.readString(config).split("\"", -1)[1]);
    }

    @Test
    void aWipedDirectoryIsNotThereAndComesBack() throws IOException {
        comesBackAfter(DataFolder::wipe, false);
    }

    @Test
    void aNewVolumeIsEmptyAndTheOldOneComesBack() throws IOException {
        comesBackAfter(DataFolder::remount, true);
    }

    @Test
    void aMisspeltDirectoryIsNotThereUntilTheConfigurationIsRight() throws IOException {
        data.misspell();
        assertThat(folder.resolve("vote")).exists();
        assertThat(named()).isNotEqualTo(folder).doesNotExist();
        data.restore();
        comesBackAfter(DataFolder::misspell, false);
    }

    @Test
    void whatIsLostCannotBeLostAgain() {
        data.wipe();
        assertThatThrownBy(data::misspell).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void anErasedDirectoryIsNewUntilTheNodeIsAMemberWithIt() {
        data.erase();
        data.restore();
        assertThat(folder).isEmptyDirectory();
        assertThat(data.isLost()).isTrue();
        data.admit();
        assertThat(data.isLost()).isFalse();
        assertThat(data.isSettled()).isFalse();
        data.settle();
        assertThat(data.isSettled()).isTrue();
    }

    @Test
    void erasingDuringAMisspellingCorrectsTheConfiguration() throws IOException {
        isErasedDuring(DataFolder::misspell);
    }

    @Test
    void erasingDuringAWipeLeavesNoOldData() throws IOException {
        isErasedDuring(DataFolder::wipe);
    }

    private void isErasedDuring(Consumer<DataFolder> loss) throws IOException {
        loss.accept(data);

        data.erase();
        data.restore();

        assertThat(named()).isEqualTo(folder).isEmptyDirectory();
        assertThat(top.toFile().list()).containsExactlyInAnyOrder("data", "node.yaml");
    }

    private void comesBackAfter(Consumer<DataFolder> loss, boolean isThere) throws IOException {
        loss.accept(data);
        assertThat(data.isLost()).isTrue();
        assertThat(Files.isDirectory(named())).isEqualTo(isThere);
        Files.createDirectories(named());
        assertThat(named()).isEmptyDirectory();
        Files.writeString(named().resolve("vote"), "new");
        data.restore();
        assertThat(data.isLost()).isFalse();
        assertThat(config).hasContent(config(folder));
        assertThat(folder.resolve("vote")).hasContent("old");
        assertThat(Files.list(top)).containsExactlyInAnyOrder(folder, config);
    }
}
