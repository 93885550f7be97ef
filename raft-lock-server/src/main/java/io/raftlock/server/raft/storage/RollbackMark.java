package io.raftlock.server.raft.storage;

import io.raftlock.server.raft.Failures;
import io.raftlock.server.raft.NodeStartException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that keeps a node from starting once the node is known to have lost acknowledged entries.
 * Only the leader that received the acknowledgments can detect the loss. Without this file, the
 * node could restart under a later leader, and the loss would go unnoticed.
 */
public final class RollbackMark {
    private final Path file;
    private final String message;

    public RollbackMark(DataDirectory directory, String nodeId) {
        file = directory.meta().resolve("rolled-back");
        message =
                ("node %1$s has lost log entries that it had acknowledged, so its disk was rolled back or ignores fsync:"
                                + " empty its data directory, run \"raft-lock members replace %1$s\", and start it again"
                                + " (see \"A disk was rolled back\" in docs/operate/runbook.md)")
                        .formatted(nodeId);
    }

    public void requireAbsent() throws NodeStartException {
        if (Files.exists(file)) {
            throw new NodeStartException(message);
        }
    }

    /** Writes the mark, and stops the node even if that fails. */
    public void setAndStop(String evidence, Failures failures) {
        IllegalStateException cause = new IllegalStateException(evidence);
        try {
            DurableFile.write(file, (evidence + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException failure) {
            cause.addSuppressed(failure);
        }
        failures.report(message, cause);
    }
}
