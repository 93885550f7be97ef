package io.raftlock.io;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Function;

/** Reads a small file that a user has named. The path may be wrong, or name a pipe or a device. */
public final class UserFile {
    /** Leaves room for a bundle of all public CAs. */
    public static final int MAX_MIB = 4;

    private UserFile() {}

    /**
     * Returns the file's contents.
     *
     * @throws IllegalArgumentException with the file's name and what is wrong with it
     */
    public static byte[] read(Path file) {
        return read(file, MAX_MIB, problem -> new IllegalArgumentException(file + " " + problem));
    }

    /**
     * Returns the file's contents.
     *
     * @param error turns a phrase such as "does not exist" into the exception to throw
     */
    public static byte[] read(Path file, int maxMib, Function<String, RuntimeException> error) {

        try (InputStream in = Files.newInputStream(file)) {
            byte[] contents = in.readNBytes(maxMib << 20);
            if (in.read() >= 0) {
                throw error.apply("is larger than %s MiB: check the path".formatted(maxMib));
            }
            return contents;
        } catch (IOException failure) {
            throw error.apply(problem(file, failure));
        }
    }

    /** Returns a phrase such as "does not exist" for a failure to read the file. */
    public static String problem(Path file, IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "does not exist";
            case IOException _ when Files.isDirectory(file) -> "is a directory, expected a file";
            case AccessDeniedException _ ->
                    "cannot be read (permission denied): give read access to the user that runs this process, also on its directory";
            default -> "cannot be read (" + failure.getMessage() + ")";
        };
    }
}
