package io.raftlock.harness.host;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the files of the checkout, from whichever module a test runs in. */
public final class SourceTree {
    /** Set by the top pom. */
    private static final String ROOT_PROPERTY = "test.checkout";

    private SourceTree() {}

    /** Returns the absolute path of a file or folder, given its path from the top folder. */
    public static Path file(String path) {
        return root().resolve(path);
    }

    /**
     * Returns the top folder. Without Maven, as in an IDE, that is the nearest folder with {@code
     * .mvn}, starting at the working directory. Outside a checkout, it is the working directory.
     */
    public static Path root() {
        String fromMaven = System.getProperty(ROOT_PROPERTY, "");
        if (!fromMaven.isEmpty()) {
            return Path.of(fromMaven).toAbsolutePath().normalize();
        }
        Path start = Path.of("").toAbsolutePath();
        for (Path folder = start; folder != null; folder = folder.getParent()) {
            if (Files.isDirectory(folder.resolve(".mvn"))) {
                return folder;
            }
        }
        return start;
    }
}
