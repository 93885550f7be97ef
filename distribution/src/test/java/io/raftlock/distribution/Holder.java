package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.ServerProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A client outside the pods that holds the lock "orders/report" until it loses it. */
final class Holder implements AutoCloseable {
    private static final Pattern TOKEN = Pattern.compile("has token (\\d+)\n");

    /** The file lock is the guarded resource: a second holder at the same time fails to get it. */
    private static final String WORK =
            "exec 9>resource; flock -n 9 && echo \"has token $RAFT_LOCK_TOKEN\" && exec sleep 1200";

    private final ServerProcess process;

    /** Starts the client. The TTL is long enough for a failover on a busy machine. */
    Holder(Kubelet kubelet, Path folder) throws IOException {
        String endpoints =
                IntStream.range(0, 3)
                        .mapToObj(ordinal -> kubelet.hostName("raft-lock-" + ordinal) + ":7401")
                        .collect(Collectors.joining(","));
        process =
                new ServerProcess(
                        "holder",
                        List.of(
                                folder.resolve("archive/bin/raft-lock").toString(),
                                "run",
                                "orders/report",
                                "--ttl=25s",
                                "--endpoints=" + endpoints,
                                "--ca=" + folder.resolve("archive/tls/ca.pem"),
                                "--cert=" + folder.resolve("archive/tls/billing.pem"),
                                "--key=" + folder.resolve("archive/tls/billing.key"),
                                "--",
                                "sh",
                                "-c",
                                WORK),
                        Files.createTempFile(folder, "holder", ".log"));
        process.environment().put("JAVA_HOME", Unpacked.JAVA_HOME);
        process.environment().put("RAFT_LOCK_CACHE_DIR", "none");
        process.environment().put("RAFT_LOCK_JAVA_OPTS", kubelet.javaOptions());
        process.start();
    }

    /** Waits for the lock, and returns its token. */
    long token() {
        Await.until("the client has the lock", Unpacked.BOUND, this::hasLock);
        Matcher found = TOKEN.matcher(process.log());
        assertThat(found.find()).isTrue();
        return Long.parseLong(found.group(1));
    }

    private boolean hasLock() {
        // It gives up with 69 if the grace period of a new cluster outlasts its patience.
        if (!process.isRunning()) {
            assertThat(process.awaitExit(Unpacked.BOUND)).as(process::log).isEqualTo(69);
            process.start();
        }
        return TOKEN.matcher(process.log()).find();
    }

    void assertHolds() {
        assertThat(process.isRunning()).as(process::log).isTrue();
    }

    void assertHasLost() {
        assertThat(process.awaitExit(Unpacked.BOUND)).as(process::log).isEqualTo(76);
    }

    @Override
    public void close() {
        if (process.isRunning()) {
            ProcessHandle.of(process.lastPid())
                    .ifPresent(run -> run.descendants().forEach(ProcessHandle::destroyForcibly));
        }
        process.close();
    }
}
