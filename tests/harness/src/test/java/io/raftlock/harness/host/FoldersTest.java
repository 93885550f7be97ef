package io.raftlock.harness.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;

class FoldersTest {
    @TempDir Path folder;

    @Test
    void aWalkSurvivesFilesThatAreRenamedMeanwhile() throws Exception {
        Path kept = Files.createFile(Files.createDirectory(folder.resolve("log")).resolve("kept"));
        Path first = Files.createFile(folder.resolve("membership.new"));
        Path second = folder.resolve("membership");
        FutureTask<Path> renames =
                new FutureTask<>(
                        () -> {
                            for (int round = 0; round < 2_000; round++) {
                                Files.move(Files.move(first, second), first);
                            }
                            return first;
                        });
        Thread.ofPlatform().start(renames);
        do {
            assertThat(Folders.walk(folder)).containsSubsequence(folder, kept.getParent(), kept);
        } while (!renames.isDone());
        assertThat(renames.get()).exists();
    }

    @Test
    void aWalkOfAMissingFolderFails() {
        assertThatThrownBy(() -> Folders.walk(folder.resolve("missing")))
                .isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void deletingRemovesATreeButNotWhatItLinksTo() throws IOException {
        Path outside = Files.createFile(folder.resolve("outside"));
        Path top = folder.resolve("top");
        Files.createSymbolicLink(Files.createDirectories(top.resolve("log")).resolve("up"), folder);
        Folders.delete(top);
        Folders.delete(top);
        assertThat(Folders.walk(folder)).containsExactly(folder, outside);
    }
}
