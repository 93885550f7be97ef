package io.raftlock.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** What the cluster knows of the thread that holds a lock. */
class ThreadNameTest {
    @AutoClose static LocalCluster cluster;
    private static RaftLockClient client;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = LocalCluster.in(folder).start();
        client = cluster.client("billing");
    }

    private static String on(String threadName, Callable<String> task) throws Exception {
        FutureTask<String> result = new FutureTask<>(task);
        Thread.ofVirtual().name(threadName).start(result);
        return result.get();
    }

    private static String metadata(String lock) {
        return client.describe(lock).orElseThrow().metadata();
    }

    private static String whileGranted(String lock, AcquireOptions options) {
        try (LockGrant _ = client.lock(lock).acquire(options)) {
            return metadata(lock);
        }
    }

    @Test
    void aBlockingAcquireNamesItsThread() throws Exception {
        DistributedLock lock = client.lock("a");
        assertThat(on("worker-17", () -> lock.call(() -> metadata("a"))))
                .isEqualTo("thread worker-17");
        assertThat(on("worker-18", () -> lock.call(Patience.LONG, () -> metadata("a"))))
                .isEqualTo("thread worker-18");
        assertThat(on("", () -> whileGranted("a", AcquireOptions.defaults())))
                .matches("thread #\\d+");
    }

    @Test
    void metadataComesFirst() throws Exception {
        assertThat(
                        on(
                                "worker",
                                () ->
                                        whileGranted(
                                                "b",
                                                AcquireOptions.defaults().metadata("invoice 7"))))
                .isEqualTo("invoice 7");
    }

    @Test
    void aHoldThatNoOneThreadUsesNamesNone() throws Exception {
        AcquireOptions cached = AcquireOptions.defaults().cacheFor(Patience.LONG);
        assertThat(on("worker", () -> whileGranted("c", cached))).isEmpty();
        assertThat(on("worker", () -> whileGranted("d", cached.localHandOff(4, Patience.LONG))))
                .isEmpty();
        try (LockGrant _ = client.lock("e").acquireAsync().join()) {
            assertThat(metadata("e")).isEmpty();
        }
    }

    @Test
    void noNameFailsAnAcquire() throws Exception {
        String cutInACharacter = "\0\n\u20ac" + Character.toString(0x1F512).repeat(5_000);
        assertThat(on(cutInACharacter, () -> whileGranted("f", AcquireOptions.defaults())))
                .startsWith("thread \0\n\u20ac")
                .hasSizeLessThan(120);
    }
}
