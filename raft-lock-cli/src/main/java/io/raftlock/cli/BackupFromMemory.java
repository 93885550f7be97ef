package io.raftlock.cli;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.backup.Backups;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** The source of a backup when there is no leader: a node that still runs without its files. */
record BackupFromMemory(NodeCalls calls, NodeAnswer.Up node) implements BackupDownload.Source {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Chooses the node with the most entries, unless the cluster has a leader after all. */
    static Optional<BackupFromMemory> choose(NodeCalls calls, StatusReport report) {
        if (report.leader().isPresent() || report.split().isPresent()) {
            return Optional.empty();
        }
        return report.answered()
                .filter(NodeAnswer.Up::hasLostData)
                .max(Comparator.comparingLong(NodeAnswer.Up::appliedIndex))
                .map(node -> new BackupFromMemory(calls, node));
    }

    String warning() {
        return ("there is no leader, so this backup comes from the memory of %s, which has lost its"
                        + " files: it lacks any changes after entry %d")
                .formatted(node.label(), node.appliedIndex());
    }

    @Override
    public Response read(Request.ReadBackup request) {
        HostPort address = node.endpoint().address();
        Request part =
                request.backup() == 0
                        ? new Request.ReadBackup(request.secret(), 0, Backups.FROM_MEMORY)
                        : request;
        try {
            return calls.send(address, part, TIMEOUT).join();
        } catch (CompletionException failure) {
            throw new CommandException(
                    ExitCode.NO_LEADER,
                    "%s %s: try again".formatted(address, NoAnswerException.of(failure).reason()));
        }
    }
}
