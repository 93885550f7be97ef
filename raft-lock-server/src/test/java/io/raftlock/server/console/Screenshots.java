package io.raftlock.server.console;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.host.SourceTree;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.LocalCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Takes the pictures of docs/operate/console.md. Only scripts/screenshots runs it. */
class Screenshots {
    private static final Path IMAGES = SourceTree.file("docs/images");
    private static final Duration LOAD = Duration.ofSeconds(Long.getLong("load.seconds", 60));
    private static final int DESK = 1248;
    private static final int PHONE = 390;

    @Test
    void ofAClusterInWhichAJobHangs(@TempDir Path folder) throws Exception {
        Files.createDirectories(IMAGES);
        try (Browser browser = new Browser(folder);
                LocalCluster cluster =
                        LocalCluster.in(folder).nodes(3).settings("cluster: shop").start()) {
            ExecutorService callers = startLoad(cluster);
            try {
                Thread.sleep(1_000);
                hang(cluster);
                Thread.sleep(LOAD.toMillis());
                browser.open(cluster.url(cluster.leader()));
                capture(browser);
                browser.type(Keys.ESCAPE);
                deadlock(cluster);
                browser.go("graph?prefix=stock/", "closes a cycle");
                capture(browser, "deadlock", "light", DESK);
                capture(browser, "deadlock-phone", "light", PHONE);
            } finally {
                callers.shutdownNow();
            }
        }
    }

    @Test
    void ofAJobThatLosesItsLock(@TempDir Path folder) throws Exception {
        Files.createDirectories(IMAGES);
        try (Browser browser = new Browser(folder);
                LocalCluster cluster =
                        LocalCluster.in(folder).nodes(3).settings("cluster: shop").start()) {
            loseTheSettlement(cluster);
            browser.open(cluster.url(cluster.leader()));
            browser.go("lock?name=jobs/settlement", "is free", "batch 313, again", "Lost");
            capture(browser, "timeline", "light", DESK);
            ExecutorService callers = startLoad(cluster);
            try {
                Thread.sleep(5_000);
                browser.go("history", "Session expired", "cart/");
                capture(browser, "history", "light", DESK);
            } finally {
                callers.shutdownNow();
            }
        }
    }

    private static ExecutorService startLoad(LocalCluster cluster) {
        RaftLockClient client = cluster.client("carts");
        ExecutorService callers = Executors.newCachedThreadPool();
        IntStream.range(0, 8)
                .forEach(seed -> callers.execute(() -> work(client, new Random(seed))));
        return callers;
    }

    private static void capture(Browser browser) throws IOException {
        browser.signIn("", LocalCluster.ADMIN_SECRET);
        browser.await("#account", "Sign out");
        browser.go("", "nightly-export");
        capture(browser, "overview", "light", DESK);
        capture(browser, "overview", "dark", DESK);
        browser.go("graph?prefix=shop/", "nightly-export");
        capture(browser, "graph", "light", DESK);
        browser.go("lock?name=shop/ledger", "Release…", "Still held");
        capture(browser, "phone", "light", PHONE);
        capture(browser, "lock", "dark", DESK);
        browser.click("td button");
        browser.type("The export hangs");
        capture(browser, "release", "light", DESK);
    }

    private static void capture(Browser browser, String name, String scheme, int width)
            throws IOException {
        browser.prefer(scheme);
        browser.capture(width, IMAGES.resolve("console-%s-%s.png".formatted(name, scheme)));
    }

    private static void hang(LocalCluster cluster) {
        cluster.client("nightly-export")
                .lock("shop/ledger")
                .acquire(
                        AcquireOptions.defaults()
                                .metadata("closing the day")
                                .maxHold(Duration.ofHours(1)));
        RaftLockClient billing = cluster.client("billing");
        billing.lock("shop/orders/1042").acquire();
        billing.lock("shop/ledger")
                .acquireAsync(AcquireOptions.defaults().metadata("invoice 1042"));
        cluster.client("refunds").lock("shop/ledger").acquireAsync();
        Stream.of("checkout", "shipping", "mailer")
                .forEach(name -> cluster.client(name).lock("shop/orders/1042").acquireAsync());
        cluster.client("indexer").lock("shop/catalogue").acquire();
        cluster.client("price-import").lock("shop/catalogue").acquireAsync();
    }

    /** Three workers take turns at a job. One is paused, and later another hangs. */
    private static void loseTheSettlement(LocalCluster cluster) throws Exception {
        LockName name = new LockName("jobs/settlement");
        DistributedLock first = cluster.client("worker-1").lock(name.value());
        DistributedLock third = cluster.client("worker-3").lock(name.value());
        settle(first, "batch 311", 3_000).release();
        Thread.sleep(1_000);
        acquireAndFallSilent(cluster, "worker-2", new LockRequest(name, 1, 0, "batch 312"));
        settle(third, "batch 312, again", 3_500).release();
        Thread.sleep(1_500);
        long hung = settle(first, "batch 313", 7_000).token().value();
        try (NodeConnection leader = cluster.connectToLeader()) {
            leader.call(
                    new Request.ForceRelease(
                            LocalCluster.ADMIN_SECRET, name, hung, 0, "Stuck on the bank's API"));
        }
        settle(third, "batch 313, again", 3_000).release();
    }

    private static void acquireAndFallSilent(LocalCluster cluster, String client, LockRequest lock)
            throws IOException {
        String host = InetAddress.getLocalHost().getHostName();
        ClientMetadata who = new ClientMetadata(client, host, ProcessHandle.current().pid());
        try (NodeConnection leader = cluster.connectToLeader()) {
            Response opened =
                    leader.call(new Request.OpenSession(new SessionSecret(1, 1), 8_000, who));
            SessionId session = NodeConnection.as(Response.SessionOpened.class, opened).session();
            leader.call(new Request.Acquire(session, 1, 0, true, lock));
        }
    }

    private static LockGrant settle(DistributedLock lock, String batch, long millis)
            throws InterruptedException {
        LockGrant grant = lock.acquire(AcquireOptions.defaults().metadata(batch));
        Thread.sleep(millis);
        return grant;
    }

    private static void deadlock(LocalCluster cluster) {
        RaftLockClient restock = cluster.client("restock");
        RaftLockClient stocktake = cluster.client("stocktake");
        restock.lock("stock/north").acquire();
        stocktake.lock("stock/south").acquire();
        restock.lock("stock/south").acquireAsync();
        stocktake.lock("stock/north").acquireAsync();
    }

    private static void work(RaftLockClient client, Random random) {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                Thread.sleep(random.nextInt(60));
                LockGrant grant = client.lock("cart/" + random.nextInt(20)).acquire();
                Thread.sleep(random.nextInt(30));
                grant.release();
            }
        } catch (InterruptedException | CancellationException over) {
            Thread.currentThread().interrupt();
        }
    }
}
