package io.raftlock.server.format;

/**
 * The bytes were written by a newer version of this program. They must not be skipped, so the node
 * has to stop.
 */
public final class FutureFormatException extends RuntimeException {
    FutureFormatException(String what, int found, int known) {
        super(
                "%s has format %d, but this version supports formats up to %d: run a newer version"
                        .formatted(what, found, known));
    }
}
