package io.raftlock.bench.load;

import java.util.Optional;

/** What went wrong, so that it can be a line of a protocol or of a table. */
public final class OneLine {
    private OneLine() {}

    /** Returns the message of the failure, or its kind if it has none. */
    public static String of(Throwable failure) {
        return Optional.ofNullable(failure.getMessage())
                .map(message -> message.strip().replaceAll("\\s+", " "))
                .filter(message -> !message.isEmpty())
                .orElseGet(() -> failure.getClass().getSimpleName());
    }
}
