package io.raftlock.harness.host;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What the JDK has no method for. */
public final class Folders {
    private Folders() {}

    /** Deletes all that is in a folder. */
    public static void empty(Path folder) throws IOException {
        List<Path> all;
        try (Stream<Path> files = Files.list(folder)) {
            all = files.toList();
        }
        for (Path each : all) {
            delete(each);
        }
    }

    /**
     * Deletes a file, or a folder with all that is in it; nothing happens if it is not there.
     *
     * @throws IOException if something of it cannot be deleted
     */
    public static void delete(Path top) throws IOException {
        if (Files.notExists(top, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        for (Path each : walk(top).reversed()) {
            Files.deleteIfExists(each);
        }
    }

    /**
     * Returns a path and all that is below it, each folder before its content. Unlike {@link
     * Files#walk}, this suits a running node: it leaves out what is renamed or deleted meanwhile.
     *
     * @throws NoSuchFileException if the path itself does not exist
     */
    public static List<Path> walk(Path top) throws IOException {
        List<Path> all = new ArrayList<>();
        Files.walkFileTree(
                top,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes found) {
                        return visitFile(path, found);
                    }

                    @Override
                    public FileVisitResult visitFile(Path path, BasicFileAttributes found) {
                        all.add(path);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path path, IOException failure)
                            throws IOException {
                        if (failure instanceof NoSuchFileException && !path.equals(top)) {
                            return FileVisitResult.CONTINUE;
                        }
                        throw failure;
                    }
                });
        return all;
    }
}
