package io.raftlock.server.format;

/**
 * Thrown when data was written in a format that is too new for this version. The data must not be
 * skipped, so the node has to stop.
 */
public final class FutureFormatException extends RuntimeException {
    FutureFormatException(String subject, int actualFormat, int newestFormat) {
        super(
                "%s has format %s, but this version supports formats up to %s: run a newer version"
                        .formatted(subject, actualFormat, newestFormat));
    }
}
