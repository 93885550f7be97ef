package io.raftlock.cli;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Reads a backup, part by part. */
record BackupDownload(Source source, String secret, ProgressLines progress) {
    private static final int MAX_ATTEMPTS = 5;

    /** The node that sends the backup, which is normally the leader. */
    interface Source {
        Response read(Request.ReadBackup request) throws InterruptedException;
    }

    /**
     * Writes the backup to the file. If the sending node is lost, restarts with a new backup from
     * the next leader.
     */
    void writeTo(FileChannel file) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            file.truncate(0);
            if (tryDownload(file)) {
                return;
            }
            progress.showNow("the node sending the backup is gone: starting again");
        }
        throw new CommandException(
                ExitCode.NO_LEADER,
                "the leader kept changing during the backup: try again when the cluster is stable");
    }

    /**
     * Downloads one backup. Returns false if the current leader does not have the rest of that
     * backup.
     */
    private boolean tryDownload(FileChannel file) throws IOException, InterruptedException {
        // Id 0 asks for a new backup. The first part supplies the real id and length.
        long backupId = 0;
        long length = 1;
        while (file.position() < length) {
            Response answer =
                    source.read(new Request.ReadBackup(secret, backupId, file.position()));
            if (answer instanceof Response.BackupPart part) {
                backupId = part.backup();
                length = part.length();
                ByteBuffer bytes = ByteBuffer.wrap(part.bytes().toArray());
                while (bytes.hasRemaining()) {
                    int _ = file.write(bytes);
                }
                progress.show("%d of %d bytes".formatted(file.position(), length));
            } else if (LeaderCalls.isRefused(answer, ErrorCode.MALFORMED) && backupId != 0) {
                return false;
            } else if (answer instanceof Response.Refused refused) {
                throw new CommandException(refused.message());
            } else {
                throw new CommandException("unexpected response " + answer.kind());
            }
        }
        return true;
    }
}
