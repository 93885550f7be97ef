package io.raftlock.server.raft.storage;

import io.raftlock.server.raft.NodeStartException;

import java.nio.file.Path;

/** The identity or the membership of a node is missing or damaged. A recovery needs neither. */
public final class DamagedFileException extends NodeStartException {
    private final String problem;

    /** Creates the exception from a phrase that follows the file, such as "is missing". */
    DamagedFileException(Path file, String phrase) {
        super("file %s %s: %s".formatted(file, phrase, DataDirectory.REBUILD));
        problem = "file %s %s".formatted(file.getFileName(), phrase);
    }

    /** Returns what is wrong, without the advice. */
    public String problem() {
        return problem;
    }
}
