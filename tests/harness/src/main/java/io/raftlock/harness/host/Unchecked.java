package io.raftlock.harness.host;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Runs I/O whose failure the caller cannot handle, and throws {@link UncheckedIOException}. */
public final class Unchecked {
    private Unchecked() {}

    /** I/O with a result. */
    public interface Query<T> {
        T get() throws IOException;
    }

    /** I/O without a result. */
    public interface Action {
        void run() throws IOException;
    }

    public static <T> T get(Query<T> query) {
        try {
            return query.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void run(Action action) {
        try {
            action.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
