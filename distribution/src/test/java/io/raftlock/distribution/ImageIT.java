package io.raftlock.distribution;

import static java.util.stream.Collectors.joining;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs one node with the files and variables of the Dockerfile, and calls it from elsewhere. */
class ImageIT {
    private static final String SCRIPT =
            """
            connect_stranger
            export RAFT_LOCK_NODE_ID=n1 RAFT_LOCK_MEMBERS=n1=lock1.example.org:7101/lock1.example.org:7401
            assert_needs_tls timeout 60 raft-lock server

            raft-lock certs --out tls n1=lock1.example.org
            export RAFT_LOCK_TLS_CERTIFICATE=tls/n1.pem RAFT_LOCK_TLS_KEY=tls/n1.key RAFT_LOCK_TLS_AUTHORITY=tls/ca.pem
            raft-lock server > >(tee first.log) 2>&1 &
            node=$!
            assert_waiting lock1.example.org tls/ca.pem first.log
            raft-lock bootstrap
            raft-lock status --wait 2m
            assert_closed lock1.example.org tls/ca.pem

            crash $node
            rm -r "$RAFT_LOCK_DATA_DIR"
            raft-lock server > >(tee second.log) 2>&1 &
            assert_waiting lock1.example.org tls/ca.pem second.log
            """;

    @Test
    void aNodeIsClosedAndStartsAClusterOnlyOnce(@TempDir Path folder) throws IOException {
        Unpacked.assumeInstalled("curl");
        Unpacked archive =
                Unpacked.withLinkedJars(Files.createDirectory(folder.resolve("archive")));
        String variables =
                Image.build(archive, folder.resolve("root")).environment().entrySet().stream()
                        .map(each -> "export %s='%s'%n".formatted(each.getKey(), each.getValue()))
                        .collect(joining());

        Machine.run(archive, variables + SCRIPT);
    }
}
