package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.server.backup.Backup;
import io.raftlock.server.backup.FirstState;
import io.raftlock.server.lock.MemberRecord;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Checks a backup, and shows what it contains. */
@Command(
        name = "inspect",
        description = {
            "Verifies a backup and shows what \"restore\" would restore from it.",
            "Works without a cluster. Exits with 2 if the backup is damaged."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "  raft-lock inspect locks.backup",
            "  gunzip -c locks.backup.gz | raft-lock inspect - --json"
        })
final class InspectCommand implements Runnable {
    @Mixin private Output output;

    @Parameters(paramLabel = "FILE", description = "The backup, or - for standard input.")
    private Path file;

    @Override
    public void run() {
        Backup backup = BackupInput.read(file);
        RestoredContents contents = new RestoredContents(backup.state());
        List<String> members =
                backup.state().membership().voters().stream().map(MemberRecord::id).toList();
        long graceMillis = FirstState.graceMillis(backup.state());

        List<String> text = new ArrayList<>();
        text.add("cluster        " + backup.cluster());
        text.add("taken          " + backup.taken());
        text.add(
                "members        "
                        + (members.isEmpty() ? "not recorded" : String.join(", ", members)));
        text.add("highest token  " + backup.highestToken());
        text.add("grace period   " + LockText.duration(graceMillis));
        long longestMillis = FirstState.longestGrantedMillis(backup.state());
        if (longestMillis > graceMillis) {
            text.add(
                    "longest grant  %s, so a restore needs --grace"
                            .formatted(LockText.duration(longestMillis)));
        }
        text.add("");
        text.add("What a restore does:");
        text.addAll(contents.lines());

        ObjectNode json =
                JsonText.object()
                        .put("cluster", backup.cluster())
                        .put("taken", backup.taken().toString())
                        .put("highestToken", Long.toString(backup.highestToken()))
                        .put("graceMillis", graceMillis)
                        .put("longestGrantedMillis", longestMillis)
                        .put("sessions", backup.state().sessions().size())
                        .put("locks", backup.state().locks().size());
        members.forEach(json.putArray("members")::add);
        if (output.isJson()) {
            json.set("restores", contents.json());
        }
        output.print(json, text);
    }
}
