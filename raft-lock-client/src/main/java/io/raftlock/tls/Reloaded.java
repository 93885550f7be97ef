package io.raftlock.tls;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * What is made of some files, and made again when they have changed. If the new files cannot be
 * used, the former value stays. For use by any thread.
 */
public final class Reloaded<T> implements Supplier<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Reloaded.class);

    private final List<Path> files;
    private final UnaryOperator<T> renew;
    private byte[][] used;

    /** Files that could not be used, or null. */
    private byte @Nullable [][] refused;

    private boolean hasWarned;
    private volatile boolean isRefused;
    private volatile T value;

    /**
     * Reads the files.
     *
     * @param read throws an {@link IllegalArgumentException} if they cannot be used
     */
    public Reloaded(List<Path> files, Supplier<T> read) {
        this(files, read, former -> read.get());
    }

    /**
     * Reads the files.
     *
     * @param read throws an {@link IllegalArgumentException} if they cannot be used
     * @param renew does the same for changed files, and is given the value in use
     */
    public Reloaded(List<Path> files, Supplier<T> read, UnaryOperator<T> renew) {
        this.files = List.copyOf(files);
        this.renew = renew;
        this.used = contents();
        this.value = read.get();
    }

    /** Returns the value, without a look at the files. */
    @Override
    public T get() {
        return value;
    }

    /** Whether the files have changed, and have been found unusable twice in a row. */
    public boolean isRefused() {
        return isRefused;
    }

    /**
     * Looks whether the files have changed. Warns when they could not be used twice in a row, as
     * they are seldom all replaced at the same moment. Refused files are tried again each time: a
     * certificate may have become valid.
     */
    public synchronized void look() {
        byte[][] found = contents();
        if (Arrays.deepEquals(found, used)) {
            forgetRefusal();
            return;
        }
        try {
            value = renew.apply(value);
            used = found;
            forgetRefusal();
            LOG.info("new connections use the changed {}", names());
        } catch (RuntimeException wrong) {
            // Not only what is expected: an exception would end the task that looks.
            boolean isSame = Arrays.deepEquals(found, refused);
            if (isSame && !hasWarned) {
                LOG.warn(
                        "{}; until then, new connections use the previous files",
                        wrong.getMessage());
                isRefused = true;
            }
            refused = found;
            hasWarned = isSame;
        }
    }

    private void forgetRefusal() {
        refused = null;
        isRefused = false;
    }

    private String names() {
        return String.join(", ", files.stream().map(Path::toString).toList());
    }

    /** Not the times of the files: a copy or a link may keep them. */
    private byte[][] contents() {
        return files.stream().map(Reloaded::content).toArray(byte[][]::new);
    }

    private static byte[] content(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException unreadable) {
            return new byte[0];
        }
    }
}
