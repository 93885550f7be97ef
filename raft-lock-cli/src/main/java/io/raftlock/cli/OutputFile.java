package io.raftlock.cli;

import io.raftlock.server.raft.storage.DurableFile;
import io.raftlock.server.raft.storage.FileOwner;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * A file that a command writes. It appears atomically and durably, even if several commands write
 * it at once: each command first writes its own temporary file, the <em>draft</em>.
 */
final class OutputFile implements AutoCloseable {
    private final Path target;
    private final Path draft;

    private OutputFile(Path file, String draftSuffix) throws IOException {
        target = file.toAbsolutePath();
        draft = Files.createTempFile(target.resolveSibling("."), "raft-lock-", draftSuffix);
    }

    /**
     * Writes the content to a new draft, which {@link #replace} or {@link #create} then publishes
     * as {@code file}. Only the owner can read the draft, because keys and backups are secret.
     */
    static OutputFile draft(Path file, String suffix, InputStream content) throws IOException {
        OutputFile outputFile = new OutputFile(file, suffix);
        try (FileChannel out =
                FileChannel.open(
                        outputFile.draft, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            content.transferTo(Channels.newOutputStream(out));
            out.force(true);
            return outputFile;
        } catch (IOException failure) {
            outputFile.close();
            throw failure;
        }
    }

    /** Writes the draft of a text file. */
    static OutputFile draft(Path file, String text) throws IOException {
        return draft(
                file, ".part", new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns a view of the draft's attributes. */
    PosixFileAttributeView attributes() {
        return Files.getFileAttributeView(
                draft, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * When running as root, gives the draft the same owner as the target file, or as the directory
     * if the target does not exist.
     */
    void inheritOwner() throws IOException {
        Path directory = target.resolveSibling(".");
        // Do not inherit the owner in a world-writable directory such as /tmp, where any user could
        // create the target in advance and so become the owner of the new file.
        boolean isWorldWritable =
                Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE);
        if (isWorldWritable) {
            return;
        }
        FileOwner targetOwner = FileOwner.of(target);
        // Chown the draft. This does nothing unless the process runs as root.
        targetOwner.take(draft);
        if (Files.exists(target)) {
            keepGroupAccess(Files.readAttributes(target, PosixFileAttributes.class));
        }
    }

    /** Preserves group read access, which services often rely on to read a key. */
    private void keepGroupAccess(PosixFileAttributes oldAttributes) throws IOException {
        Set<PosixFilePermission> groupReadPermissions =
                PosixFilePermissions.fromString("rw-r-----");
        if (oldAttributes.permissions().contains(PosixFilePermission.GROUP_READ)
                && groupReadPermissions.containsAll(oldAttributes.permissions())
                && oldAttributes.group().equals(attributes().readAttributes().group())) {
            attributes().setPermissions(groupReadPermissions);
        }
    }

    /** Moves the draft to the target, replacing any existing file. */
    void replace() throws IOException {
        DurableFile.move(draft, target);
    }

    /** Like {@link #replace}, but throws {@link FileAlreadyExistsException} if the file exists. */
    void create() throws IOException {
        try {
            Files.createLink(target, draft);
        } catch (IOException | UnsupportedOperationException linkFailure) {
            // Either the target exists, in which case the move fails too, or a hard link cannot be
            // created here. Unlike linking, the move is not atomic: it checks for the target and
            // then renames the draft.
            Files.move(draft, target);
        }
        // Sync the directory, so that the new entry survives a crash.
        DurableFile.forceName(target);
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(draft);
    }
}
