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
import java.util.stream.Stream;

/**
 * What is made of some files, and made again when they have changed. If the new files cannot be
 * used, the former value stays. For use by any thread.
 */
public final class Reloaded<T> implements Supplier<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Reloaded.class);

    private final List<Path> files;
    private final List<Supplier<?>> supplied;
    private final UnaryOperator<T> renew;
    private Object[] used;

    /** Files that could not be used, or null. */
    private Object @Nullable [] refused;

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
        this(files, List.of(), read, renew);
    }

    private Reloaded(
            List<Path> files,
            List<Supplier<?>> supplied,
            Supplier<T> read,
            UnaryOperator<T> renew) {
        this.files = List.copyOf(files);
        this.supplied = List.copyOf(supplied);
        this.renew = renew;
        this.used = contents();
        this.value = read.get();
    }

    /**
     * Reads a value that also depends on certificates in memory.
     *
     * @param supplied return those certificates, which are watched for changes like the files
     * @param read throws an {@link IllegalArgumentException} if they cannot be used
     */
    public static <T> Reloaded<T> of(
            List<Path> files, List<Supplier<?>> supplied, Supplier<T> read) {
        return new Reloaded<>(files, supplied, read, former -> read.get());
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
        Object[] found = contents();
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
        return supplied.isEmpty()
                ? String.join(", ", files.stream().map(Path::toString).toList())
                : "certificates";
    }

    /** Not the times of the files: a copy or a link may keep them. */
    private Object[] contents() {
        return Stream.concat(
                        files.stream().map(Reloaded::content),
                        supplied.stream().map(Reloaded::valueOf))
                .toArray();
    }

    private static Object valueOf(Supplier<?> supplier) {
        try {
            return supplier.get();
        } catch (RuntimeException unavailable) {
            // Like an unreadable file: reading the value reports it.
            return new byte[0];
        }
    }

    private static byte[] content(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException unreadable) {
            return new byte[0];
        }
    }
}
