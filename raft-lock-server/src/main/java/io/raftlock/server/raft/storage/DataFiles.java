package io.raftlock.server.raft.storage;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Distinguishes a node's files from the other entries of its data directory. */
public final class DataFiles {
    /** Entries that file systems create at the root of a volume. */
    private static final Set<String> FILE_SYSTEM_ENTRIES =
            Set.of("lost+found", ".snapshot", ".zfs");

    private DataFiles() {}

    /** Whether to ignore this entry when deciding if a directory is empty. */
    static boolean isIgnored(String name) {
        return FILE_SYSTEM_ENTRIES.contains(name) || name.startsWith(Disks.SCRATCH_PREFIX);
    }

    /** Returns one of the node's files that this process has no access to, if there is one. */
    public static Optional<Path> findInaccessible(Path root) throws IOException {
        return listNodeFiles(root).stream()
                .filter(file -> !file.startsWith(DataDirectory.history(root)))
                .filter(
                        file ->
                                !Files.isReadable(file)
                                        || (Files.isDirectory(file) && !Files.isWritable(file)))
                .filter(Files::exists)
                .findFirst();
    }

    /** Returns the node's files and directories, each directory after its contents. */
    static List<Path> listNodeFiles(Path root) throws IOException {
        List<Path> paths = new ArrayList<>();
        for (String name :
                List.of(
                        DataDirectory.LOCK,
                        DataDirectory.IDENTITY,
                        DataDirectory.MEMBERSHIP,
                        DataDirectory.RIVALS,
                        DataDirectory.HISTORY)) {
            collect(root.resolve(name), paths);
        }
        for (String subdirectory : DataDirectory.RAFT_SUBDIRECTORIES) {
            collect(root.resolve(subdirectory), paths);
        }
        return paths;
    }

    /** Adds the path and what is below it, without following links. */
    private static void collect(Path path, List<Path> paths) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : entries(path)) {
                if (!isIgnored(String.valueOf(entry.getFileName()))) {
                    collect(entry, paths);
                }
            }
        }
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            paths.add(path);
        }
    }

    /** Deletes the scratch files of killed processes, where permissions allow. */
    static void deleteScratch(Path root) throws IOException {
        entries(root).stream()
                .filter(
                        entry ->
                                String.valueOf(entry.getFileName())
                                        .startsWith(Disks.SCRATCH_PREFIX))
                .forEach(DataFiles::deleteQuietly);
    }

    /** Deletes as much of a scratch file or directory as it can. */
    static void deleteQuietly(Path scratch) {
        List<Path> paths = new ArrayList<>();
        try {
            collect(scratch, paths);
        } catch (IOException ignored) {
            // The node's next start tries again.
        }
        paths.forEach(file -> file.toFile().delete());
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.toList();
        } catch (AccessDeniedException | NoSuchFileException deniedOrMissing) {
            return List.of();
        }
    }
}
