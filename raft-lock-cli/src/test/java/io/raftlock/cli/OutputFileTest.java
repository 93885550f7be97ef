package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

class OutputFileTest {
    @TempDir private Path folder;

    private OutputFile draft(String text) throws IOException {
        return OutputFile.draft(
                folder.resolve("file"),
                ".part",
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void overlappingWritersPublishOnlyTheirOwnContent() throws IOException {
        try (OutputFile first = draft("first");
                OutputFile second = draft("second")) {
            first.create();
            assertThatThrownBy(second::create).isInstanceOf(FileAlreadyExistsException.class);
            assertThat(folder.resolve("file")).hasContent("first");
            second.replace();
            assertThat(folder.resolve("file")).hasContent("second");
        }
        assertThat(folder.toFile().list()).containsExactly("file");
    }

    @ParameterizedTest
    @CsvSource({"rw-r-----, rw-r-----", "rw-r--r--, rw-------"})
    void onlyAccessThatWasGivenToTheGroupAloneIsKept(String before, String after)
            throws IOException {
        Path file = Files.createFile(folder.resolve("file"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(before));
        try (OutputFile renewed = draft("key")) {
            renewed.inheritOwner();
            renewed.replace();
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo(after);
    }
}
