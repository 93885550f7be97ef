package io.raftlock.cli;

import io.raftlock.server.raft.storage.DurableFile;
import io.raftlock.server.raft.storage.FileOwner;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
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
 * it at once: each has a draft of its own.
 */
final class OutputFile implements AutoCloseable {
    private final Path target;
    private final Path draft;

    private OutputFile(Path file, String draftSuffix) throws IOException {
        target = file.toAbsolutePath();
        draft = Files.createTempFile(target.resolveSibling("."), "raft-lock-", draftSuffix);
    }

    /** Writes a draft that only its owner can read, as keys and backups are secret. */
    static OutputFile draft(Path file, String suffix, InputStream content) throws IOException {
        OutputFile created = new OutputFile(file, suffix);
        try (FileChannel out =
                FileChannel.open(
                        created.draft, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            content.transferTo(Channels.newOutputStream(out));
            out.force(true);
            return created;
        } catch (IOException failure) {
            created.close();
            throw failure;
        }
    }

    PosixFileAttributeView attributes() {
        return Files.getFileAttributeView(
                draft, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * As root, gives the draft to the owner of the file that it replaces, or else of its directory.
     */
    void inheritOwner() throws IOException {
        Path directory = target.resolveSibling(".");
        // In a directory such as /tmp, anyone could plant a file to become the owner of its
        // replacement.
        boolean isShared =
                Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE);
        if (isShared) {
            return;
        }
        FileOwner.of(target).take(draft);
        if (Files.exists(target)) {
            keepGroupAccess(Files.readAttributes(target, PosixFileAttributes.class));
        }
    }

    /** Preserves group read access, which services often rely on to read a key. */
    private void keepGroupAccess(PosixFileAttributes old) throws IOException {
        Set<PosixFilePermission> forGroup = PosixFilePermissions.fromString("rw-r-----");
        if (old.permissions().contains(PosixFilePermission.GROUP_READ)
                && forGroup.containsAll(old.permissions())
                && old.group().equals(attributes().readAttributes().group())) {
            attributes().setPermissions(forGroup);
        }
    }

    void replace() throws IOException {
        DurableFile.move(draft, target);
    }

    /** Like {@link #replace}, but throws {@link FileAlreadyExistsException} if the file exists. */
    void create() throws IOException {
        try {
            Files.createLink(target, draft);
        } catch (IOException | UnsupportedOperationException existsOrNoLinks) {
            // Unlike a link, this checks for the target and renames in two steps.
            Files.move(draft, target);
        }
        DurableFile.forceName(target);
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(draft);
    }
}
