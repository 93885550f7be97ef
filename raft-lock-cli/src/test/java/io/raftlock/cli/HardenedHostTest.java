package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A node and its commands as processes, in a mount namespace that takes away what a hardened host
 * does.
 */
class HardenedHostTest {
    private static final String HOST =
            """
            set -e
            umask 027
            unset RAFT_LOCK_ENDPOINTS
            export LC_ALL=C
            export RAFT_LOCK_CONFIG=$PWD/node.yaml
            export RAFT_LOCK_JAVA_OPTS="-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=$PWD/temporary"
            mkdir disk temporary
            mount -t tmpfs -o "$1" tmpfs temporary
            mount -t tmpfs tmpfs disk
            mkdir -p disk/data/lost+found disk/data/raft-lock-scratch-1
            mount --bind disk/data disk/data
            mount -o remount,bind,ro disk
            raft-lock server --config node.yaml >log 2>&1 &
            node=$!
            trap 'cat log; kill -9 $node 2>/dev/null || true' EXIT
            raft-lock status --wait 60s
            """;

    @TempDir private Path folder;

    private String onHost(String temporaryMount, String script) throws IOException {
        Installation installed = Installation.in(folder, "");
        String unshare = "unshare --map-root-user --mount ";
        assumeTrue(
                installed.run(unshare + "mount -t tmpfs tmpfs lib || echo no").isEmpty(),
                "needs a mount namespace");
        Files.writeString(
                folder.resolve("node.yaml"),
                """
                node-id: n1
                bootstrap: true
                data-dir: disk/data
                admin-secret: only for tests
                members: [{id: n1, raft: '%s', client: '%s'}]
                """
                        .formatted(TestPorts.unusedAddress(), TestPorts.unusedAddress()));
        Files.writeString(folder.resolve("script"), HOST + script);
        return installed.run(unshare + "bash script " + temporaryMount);
    }

    @Test
    void aNodeServesBesideAReadOnlyRootAndSurvivesSighup() throws IOException {
        String script =
                """
                kill -HUP $node
                raft-lock server --check --config node.yaml
                RAFT_LOCK_DATA_DIR=$PWD/disk/other raft-lock server --config node.yaml --check || echo check $?
                raft-lock status >/dev/full || echo status $?
                raft-lock status | grep -q NODE; echo piped ${PIPESTATUS[0]}
                raft-lock users add ops --admin >/dev/full || echo users $?
                raft-lock users grant ops acquire 订单/
                grep -q 订单/ log
                echo entries $(ls disk/data)
                """;
        assertThat(onHost("noexec", script))
                .contains(
                        "node n1 is valid",
                        "is on a read-only file system",
                        "check 2",
                        "its output could not be written",
                        "status 141",
                        "piped 0",
                        "raft-lock users renew ops",
                        "users 141",
                        "entries history identity lock log lost+found membership meta snapshot");
    }

    @Test
    void aBackupIsRestoredOnANewDiskWithoutATemporaryDirectory() throws IOException {
        String script =
                """
                raft-lock backup - >backup
                kill $node; wait $node
                rm -r disk/data/*
                mkdir disk/data/lost+found
                raft-lock restore - <backup
                RAFT_LOCK_DATA_DIR=$PWD/parent/data raft-lock restore backup
                echo modes $(stat -c %a parent parent/data)
                """;
        assertThat(onHost("ro", script)).contains("Node n1 can start now", "modes 751 700");
    }
}
