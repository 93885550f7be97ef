package io.raftlock.server.console;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.server.LocalCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Takes the pictures of docs/console.md. Only scripts/screenshots runs it. */
class Screenshots {
    private static final Path IMAGES = Path.of("../docs/images");
    private static final Duration LOAD = Duration.ofSeconds(Long.getLong("load.seconds", 60));
    private static final int DESK = 1248;
    private static final int PHONE = 390;

    @Test
    void ofAClusterInWhichAJobHangs(@TempDir Path folder) throws Exception {
        Files.createDirectories(IMAGES);
        try (Browser browser = new Browser(folder);
                LocalCluster cluster =
                        LocalCluster.in(folder).nodes(3).settings("cluster: shop").start()) {
            hang(cluster);
            RaftLockClient client = cluster.client("carts");
            ExecutorService callers = Executors.newCachedThreadPool();
            IntStream.range(0, 8)
                    .forEach(seed -> callers.execute(() -> work(client, new Random(seed))));
            try {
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

    private static void capture(Browser browser) throws IOException {
        browser.signIn("", LocalCluster.ADMIN_SECRET);
        browser.await("#account", "Sign out");
        browser.go("", "nightly-export");
        capture(browser, "overview", "light", DESK);
        capture(browser, "overview", "dark", DESK);
        browser.go("graph?prefix=shop/", "nightly-export");
        capture(browser, "graph", "light", DESK);
        browser.go("lock?name=shop/ledger", "Release…");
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
