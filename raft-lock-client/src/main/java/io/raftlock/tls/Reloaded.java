package io.raftlock.tls;

import io.raftlock.io.UserFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A value that is loaded from files and reloaded when they change. If the new files are unusable,
 * the previous value stays in effect. Thread-safe.
 */
public final class Reloaded<T> implements Supplier<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Reloaded.class);

    private final List<Path> files;
    private final List<Supplier<?>> suppliers;
    private final UnaryOperator<T> reloader;
    private Object[] loadedContents;

    /** The file contents that last failed to load, or null. */
    private Object @Nullable [] rejectedContents;

    private boolean hasWarned;
    private volatile boolean isRefused;
    private volatile T value;

    /**
     * Loads the initial value from the files.
     *
     * @param read loads the value, or throws {@link IllegalArgumentException} on invalid contents
     * @param reloader reloads the value from changed files, given the value in use; throws as
     *     {@code read} does
     */
    public Reloaded(List<Path> files, Supplier<T> read, UnaryOperator<T> reloader) {
        this(files, List.of(), read, reloader);
    }

    private Reloaded(
            List<Path> files,
            List<Supplier<?>> suppliers,
            Supplier<T> read,
            UnaryOperator<T> reloader) {
        this.files = List.copyOf(files);
        this.suppliers = List.copyOf(suppliers);
        this.reloader = reloader;
        this.loadedContents = contents();
        this.value = read.get();
    }

    /**
     * Returns an instance whose value depends on in-memory certificates as well as on files.
     *
     * @param suppliers the suppliers of the in-memory certificates, which are checked for changes
     *     like the files
     * @param read loads the value, or throws {@link IllegalArgumentException} on invalid contents
     */
    public static <T> Reloaded<T> of(
            List<Path> files, List<Supplier<?>> suppliers, Supplier<T> read) {
        return new Reloaded<>(files, suppliers, read, previous -> read.get());
    }

    /** Returns the current value without checking the files. */
    @Override
    public T get() {
        return value;
    }

    /**
     * Whether changed files have been refused: the same contents failed to load twice in a row, so
     * the previous value is still in use.
     */
    public boolean isRefused() {
        return isRefused;
    }

    /**
     * Looks for changes in the files, and reloads the value if there are any. Warns only when the
     * same contents fail twice in a row, because a single failure may only mean that some of the
     * files have not been replaced yet. Rejected files are retried on every call, since a
     * certificate may have become valid.
     */
    public synchronized void look() {
        Object[] currentContents = contents();
        if (Arrays.deepEquals(currentContents, loadedContents)) {
            clearRejection();
            return;
        }
        try {
            value = reloader.apply(value);
            loadedContents = currentContents;
            clearRejection();
            LOG.info("reloaded {}", names());
        } catch (RuntimeException invalid) {
            // Catch unexpected exceptions too, because they would cancel the polling task.
            boolean isRepeatedFailure = Arrays.deepEquals(currentContents, rejectedContents);
            if (isRepeatedFailure && !hasWarned) {
                LOG.warn("{}; until then, the previous contents stay in use", invalid.getMessage());
                isRefused = true;
            }
            rejectedContents = currentContents;
            hasWarned = isRepeatedFailure;
        }
    }

    private void clearRejection() {
        rejectedContents = null;
        isRefused = false;
    }

    private String names() {
        return suppliers.isEmpty()
                ? String.join(", ", files.stream().map(Path::toString).toList())
                : "certificates";
    }

    /**
     * Reads the contents for comparison. Modification times are unreliable, because a copy or a
     * link may preserve them.
     */
    private Object[] contents() {
        return Stream.concat(
                        files.stream().<Supplier<?>>map(file -> () -> UserFile.read(file)),
                        suppliers.stream())
                .map(Reloaded::valueOf)
                .toArray();
    }

    private static Object valueOf(Supplier<?> supplier) {
        try {
            return supplier.get();
        } catch (RuntimeException unavailable) {
            // The failure is reported when the value is loaded.
            return new byte[0];
        }
    }
}
