package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.LeastRightsCluster;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.ServerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The demonstrations, as a user who may only acquire one prefix. */
class LeastRightsIT {
    private static final Duration BOUND = Duration.ofMinutes(5);

    /**
     * In place of {@code scripts/cluster}. It leaves a restart to the test, which owns the nodes.
     */
    private static final String SCRIPT =
            """
            #!/bin/sh
            case $1 in
                kill) kill -s KILL "$(cat "n$2.pid")" ;;
                restart) touch restart ;;
            esac
            """;

    @TempDir Path folder;

    @Test
    void thePausedHolderIsDeniedNothing() {
        try (LeastRightsCluster cluster =
                new LeastRightsCluster(folder.resolve("nodes"), "accounts/")) {
            cluster.start();
            try (ServerProcess demo = start(cluster, PausedHolderDemo.class)) {
                assertThat(demo.awaitExit(BOUND)).as(demo::log).isZero();
            }
            assertThat(cluster.denials()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void theFailoverIsDeniedNothing() throws IOException {
        Path script = Files.writeString(folder.resolve("cluster"), SCRIPT);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        try (LeastRightsCluster cluster =
                new LeastRightsCluster(folder.resolve("nodes"), "orders/", 3)) {
            cluster.start();
            for (NodeProcess node : cluster.nodes()) {
                Files.writeString(
                        folder.resolve(node.spec().id() + ".pid"), Long.toString(node.pid()));
            }
            try (ServerProcess demo = start(cluster, FailoverDemo.class, script.toString())) {
                Await.until(
                        "the demonstration restarts a node",
                        BOUND,
                        () -> Files.exists(folder.resolve("restart")) || !demo.isRunning());
                cluster.nodes().stream()
                        .filter(node -> !node.isRunning())
                        .forEach(NodeProcess::start);
                assertThat(demo.awaitExit(BOUND)).as(demo::log).isZero();
            }
            assertThat(cluster.denials()).isEmpty();
        }
    }

    private ServerProcess start(LeastRightsCluster cluster, Class<?> main, String... first) {
        List<String> flags = new ArrayList<>(Programs.SMALL_JVM);
        // Other tests run at the same time. scripts/quickstart checks the speed of the failover.
        flags.add("-D" + FailoverDemo.SLOWDOWN_PROPERTY + "=5");
        List<String> arguments = new ArrayList<>(List.of(first));
        cluster.nodes().forEach(node -> arguments.add(node.spec().clientAddress()));
        ServerProcess demo =
                new ServerProcess(
                        main.getSimpleName(),
                        Programs.java(flags, main.getName(), arguments),
                        folder.resolve("demo.log"));
        demo.environment().putAll(cluster.environment());
        demo.start();
        return demo;
    }
}
