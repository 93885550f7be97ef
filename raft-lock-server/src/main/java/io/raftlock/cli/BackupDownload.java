package io.raftlock.cli;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.ExitCode;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Reads a backup from the leader, part by part. */
record BackupDownload(LeaderCalls leader, String secret, ProgressLines progress) {
    private static final int ATTEMPTS = 5;

    /**
     * Writes the backup to the file. If the node that has it is lost meanwhile, the next leader
     * makes another.
     */
    void to(FileChannel file) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            file.truncate(0);
            if (isComplete(file)) {
                return;
            }
            progress.last("the node sending the backup is gone: starting again");
        }
        throw new CommandException(
                ExitCode.NO_LEADER,
                "the leader kept changing during the backup: try again when the cluster is stable");
    }

    private boolean isComplete(FileChannel file) throws IOException, InterruptedException {
        long backup = 0;
        long length = 1;
        while (file.position() < length) {
            Response answer = leader.ask(new Request.ReadBackup(secret, backup, file.position()));
            if (answer instanceof Response.BackupPart part) {
                backup = part.backup();
                length = part.length();
                ByteBuffer bytes = ByteBuffer.wrap(part.bytes().toArray());
                while (bytes.hasRemaining()) {
                    int unused = file.write(bytes);
                }
                progress.show("%d of %d bytes".formatted(file.position(), length));
            } else if (isGone(answer) && backup != 0) {
                return false;
            } else if (answer instanceof Response.Refused refused) {
                throw new CommandException(ExitCode.CANNOT_START, refused.message());
            } else {
                throw new CommandException(
                        ExitCode.CANNOT_START, "unexpected response " + answer.kind());
            }
        }
        return true;
    }

    private static boolean isGone(Response answer) {
        return answer instanceof Response.Refused refused && refused.code() == ErrorCode.MALFORMED;
    }
}
