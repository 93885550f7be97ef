package io.raftlock.server.console;

import static io.raftlock.server.LocalCluster.id;
import static io.raftlock.server.console.Browser.DESK;
import static io.raftlock.server.console.Browser.PHONE;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockGrant;
import io.raftlock.client.QueuePosition;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Nginx;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The console in a browser, on a real cluster. Tests that change the cluster come last. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT {
    private static final String DIALOG = "dialog[open]";
    private static final String ACTION = "td button";

    @TempDir static Path folder;
    @AutoClose static Browser browser;
    @AutoClose static LocalCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        browser = new Browser(folder);
        cluster = LocalCluster.in(folder).nodes(3).start();
    }

    @BeforeEach
    void openAtAFollower() {
        browser.resize(DESK, 900);
        open(cluster.follower(1));
    }

    @AfterEach
    void noScriptHasFailed() {
        cluster.closeClients();
        assertThat(browser.problems()).isEmpty();
    }

    private static void open(int node) {
        browser.open(cluster.url(node));
        browser.await("footer", "node " + id(node));
    }

    private static void signIn(String user, String secret) {
        browser.signIn(user, secret);
        browser.await("#account", "Sign out");
    }

    /** Returns when the client is in the queue. */
    private static CompletableFuture<LockGrant> queue(RaftLockClient client, String name) {
        CompletableFuture<QueuePosition> queued = new CompletableFuture<>();
        CompletableFuture<LockGrant> grant =
                client.lock(name)
                        .acquireAsync(AcquireOptions.defaults().onProgress(queued::complete));
        queued.join();
        return grant;
    }

    @Test
    void aLockShowsItsQueueInOrderAndFollowsChanges() {
        LockGrant held = cluster.client("billing").lock("orders").acquire();
        CompletableFuture<LockGrant> next = queue(cluster.client("shipping"), "orders");
        queue(cluster.client("audit"), "orders");
        browser.click("[aria-label='Longest queues'] a");
        browser.await(
                "#view",
                "billing",
                String.valueOf(held.token().value()),
                "Queue",
                "1shipping",
                "2audit");
        browser.click("#pause");
        browser.await("#health", "Paused");
        held.release();
        browser.click("#pause");
        browser.await(
                "#view",
                "shipping",
                String.valueOf(next.join().token().value()),
                "Queue",
                "1audit");
    }

    @Test
    void theOverviewOfTheLeaderShowsTheOldestHoldAndWait() {
        cluster.client("hung").lock("nightly").acquire();
        CompletableFuture<LockGrant> unused = queue(cluster.client("next"), "nightly");
        browser.await(".tiles", "Locks held1Oldest: see " + id(cluster.leader()));
        open(cluster.leader());
        browser.await(".tiles", "Locks held1Oldest: ", " sWaiters1Oldest: ", " sGrants");

        // Until the leader's next scan, the oldest hold is that of an earlier test.
        browser.click(".tiles a[href$=nightly]");
        browser.await("h1", "nightly");
        browser.await("[data-label=Metadata]", "thread " + Thread.currentThread().getName());
    }

    @Test
    void aFollowerPointsToTheLeaderInsteadOfShowingEmptyPlots() {
        browser.await(".tiles", "Failure tolerance1 nodeMay fail");
        browser.await("#view", "Only the leader, " + id(cluster.leader()) + ", measures");
        assertThat(browser.texts(".plot h2"))
                .containsExactly("Requests per second", "In use", "Log sync time");
        // These nodes share a host, so their consoles have different ports.
        assertThat(browser.texts("#view a[href^=http]")).isEmpty();

        browser.answer(
                "v1/cluster",
                """
                {"name": "c", "node": "a", "leader": "b", "term": 1, "warnings": [],
                 "failureTolerance": 0, "configuredFailureTolerance": 0, "members": [
                  {"id": "a", "state": "VOTER", "raft": "127.0.0.1:1", "client": "127.0.0.1:2"},
                  {"id": "b", "state": "VOTER", "raft": "b.example:1", "client": "b.example:2"}]}
                """);
        int port = URI.create(cluster.url(cluster.follower(1))).getPort();
        browser.await("a[href='http://b.example:%d/console/']".formatted(port), "Open its console");
    }

    @Test
    void theGraphTellsInstancesApartAndFitsItsLabels() {
        String name = "WAREHOUSE/MUMBAI/WWW/MOVEMENTS/2";
        cluster.client("billing").lock(name).acquire();
        CompletableFuture<LockGrant> unused = queue(cluster.client("billing"), name);
        browser.go("graph", "Who is blocking whom");
        assertThat(browser.texts(".drawing text:first-child"))
                .hasSize(3)
                .doesNotHaveDuplicates()
                .contains(name);

        browser.resize(PHONE, 900);
        browser.await(".drawing text:first-child", "WARE", "…", "/2");
        double box = browser.widths(".drawing rect").get(0);
        assertThat(browser.widths(".drawing text")).allMatch(width -> width < box);
    }

    @Test
    void locksComeInPagesAndAreFilteredByPrefix() {
        RaftLockClient client = cluster.client("import");
        List<String> names = IntStream.range(100, 220).mapToObj(each -> "row/" + each).toList();
        names.stream()
                .map(name -> client.lock(name).acquireAsync())
                .toList()
                .forEach(CompletableFuture::join);
        browser.go("locks", "Next page");
        List<String> shown = new ArrayList<>(browser.texts("td a"));
        browser.click("a.button");
        browser.await("#view", "row/", "First page");
        shown.addAll(browser.texts("td a"));
        assertThat(shown).containsExactlyInAnyOrderElementsOf(names);

        // As under the next leader, which does not know this cursor.
        browser.go("locks", "Next page");
        browser.go("locks?page=2&cursor=0-1", "row/", "First page");
        assertThat(browser.texts("td a")).isEqualTo(shown.subList(100, 120));

        browser.click("#prefix");
        browser.type("row/15", Keys.ENTER);
        browser.await("#view", "row/150");
        assertThat(browser.texts("td a"))
                .containsExactlyInAnyOrderElementsOf(names.subList(50, 60));
    }

    @Test
    void theGraphBeginsWithWhoHoldsUpTheRestAndMarksACycle() {
        RaftLockClient billing = cluster.client("billing");
        RaftLockClient export = cluster.client("export");
        billing.lock("orders").acquire();
        export.lock("ledger").acquire();
        queue(billing, "ledger");
        queue(cluster.client("shipping"), "orders");
        browser.go("graph", "Who is blocking whom");
        assertThat(browser.texts(".drawing text:first-child"))
                .containsExactly("export", "ledger", "billing", "orders", "shipping");
        assertThat(browser.texts(".drawing .bad")).isEmpty();
        assertThat(browser.texts("#health .bad")).isEmpty();
        queue(export, "orders");
        browser.await(".drawing .bad", "closes a cycle");
        String cycle =
                "billing waits for ledger, held by export, which waits for orders, held by billing.";
        browser.await("#health", "Possible deadlock", "waits for");
        browser.go("", "orders");
        assertThat(browser.texts("#health .bad"))
                .singleElement()
                .isIn(
                        "Possible deadlock. " + cycle,
                        "Possible deadlock. export waits for orders, held by billing, which waits for ledger, held by export.");
    }

    @Test
    void aGraphOfAHundredPartiesFitsItsFrameAtFullSize() throws IOException {
        List<RaftLockClient> ring =
                IntStream.range(0, 10).mapToObj(each -> cluster.client("job-" + each)).toList();
        for (int at = 0; at < ring.size(); at++) {
            ring.get(at).lock("ring/" + at).acquire();
            ring.get(at).lock("side/" + at).acquire();
        }
        for (int at = 0; at < ring.size(); at++) {
            queue(ring.get(at), "ring/" + (at + 1) % ring.size());
            for (int count = 0; count < 7; count++) {
                queue(ring.get(at), "side/" + at);
            }
        }
        browser.go("graph", "continued below");
        browser.await("#health", "Possible deadlock", "the cycle has 10 sessions");
        for (int width : List.of(PHONE, 800, DESK)) {
            browser.resize(width, 900);
            Await.until("the drawing fits", Patience.LONG, browser::isDrawingAtFullSize);
            assertThat(browser.contentWidth()).isEqualTo(width);
            assertThat(browser.texts(".drawing text:first-child"))
                    .contains("ring/0", "ring/9", "side/0", "side/9", "job-0", "job-9");
        }
        browser.checkLooks();
    }

    @Test
    void aSessionLinksToAllItsLocksAndWaitersShowTheirTime() {
        RaftLockClient first = cluster.client("first");
        first.readWriteLock("prices").readLock().acquire();
        first.lock("ledger").acquire();
        RaftLockClient second = cluster.client("second");
        second.readWriteLock("prices").readLock().acquire();
        queue(second, "ledger");

        browser.go("lock?name=ledger", "Queue", "second");
        Await.until(
                "a second has passed",
                Patience.LONG,
                () -> browser.texts("[data-label=Waited]").get(0).matches("[1-9].* s"));
        browser.click("[aria-label=Queue] a");
        browser.await("#view", "second", "Holds", "prices", "Waits", "ledger");
        assertThat(browser.texts("td a")).containsExactly("prices", "ledger");
        String id = browser.texts("h1").get(0).replace("Session ", "");

        browser.go("sessions", "second");
        browser.click("tr[data-key='" + id + "'] a");
        browser.await("[aria-label=Waits]", "ledger");
        browser.go("session?id=ffffffff", "has ended");
    }

    @Test
    void namesThatDifferInvisiblyLookDifferent() {
        Map<String, String> shown =
                Map.of(
                        "a b",
                        "a b",
                        "a b ",
                        "a b\\u{20}",
                        " a b",
                        "\\u{20}a b",
                        "a  b",
                        "a\\u{20}\\u{20}b",
                        "a\u00a0b",
                        "a\\u{a0}b",
                        "a b\u3164",
                        "a b\\u{3164}",
                        "a b\\u{20}",
                        "a b\\u{5c}u{20}",
                        "é",
                        "é",
                        "e" + Character.toString(0x301),
                        "e\\u{301}");
        RaftLockClient client = cluster.client("import");
        shown.keySet().forEach(name -> client.lock(name).acquire());

        browser.go("locks", "a b");
        assertThat(browser.texts("td a")).containsExactlyInAnyOrderElementsOf(shown.values());
    }

    @Test
    void sharedCachedAndReservedLocksShowWhatIsSpecialToThem() {
        RaftLockClient reader = cluster.client("first");
        RaftLockClient other = cluster.client("second");
        reader.readWriteLock("prices").readLock().acquire();
        other.readWriteLock("prices").readLock().acquire();
        cluster.client("third").readWriteLock("prices").writeLock().acquireAsync();
        browser.go(
                "lock?name=prices", "first", "read", "second", "read", "Queue", "third", "write");

        reader.semaphore("pool", 7).acquire(3);
        browser.go("lock?name=pool", "Semaphore", "Permits7");
        assertThat(browser.texts("[data-label=Permits]")).containsExactly("3");

        reader.lock("hot").acquire(AcquireOptions.defaults().cacheFor(Patience.LONG)).release();
        browser.go("lock?name=hot", "Cached", "cached, up to");

        reader.lock("job")
                .acquire(AcquireOptions.defaults().minHold(Duration.ofHours(1)))
                .release();
        queue(other, "job");
        browser.go("graph", "Who is blocking whom");
        assertThat(browser.texts(".drawing text:first-child"))
                .containsExactly("first", "prices", "third", "job", "second", "prices");
        signIn("", LocalCluster.ADMIN_SECRET);
        browser.go("lock?name=job", "Reserved", "Reservation");
        browser.click(ACTION);
        browser.type("run it now", Keys.TAB, Keys.ARROW_DOWN);
        browser.click("#proceed");
        browser.await("[aria-label=Holders]", "second");
    }

    @Test
    void whatClientsHaveNamedStaysText() {
        String markup = "\"'><i>&amp; ?#%2F+é</i>";
        cluster.client(markup)
                .lock(markup)
                .acquire(AcquireOptions.defaults().metadata(markup + Character.toString(0x202e)));
        queue(cluster.client("other"), markup);
        signIn("", LocalCluster.ADMIN_SECRET);
        for (String page : List.of("", "sessions", "graph", "locks")) {
            browser.go(page, markup);
            assertThat(browser.texts("i")).isEmpty();
        }
        browser.click("td a");
        browser.await("[data-label=Metadata]", markup + "\\u{202e}");
        assertThat(browser.texts("h1")).containsExactly(markup);
        browser.click(ACTION);
        browser.await(DIALOG, markup, markup);
        assertThat(browser.texts("i")).isEmpty();
    }

    @Test
    void aLockIsReleasedByKeyboardAloneAfterAConfirmation() {
        LockGrant hung = cluster.client("export").lock("ledger").acquire();
        browser.tabTo("Locks");
        browser.type(Keys.ENTER);
        browser.await("td a", "ledger");
        browser.tabTo("ledger");
        browser.type(Keys.ENTER);
        browser.await("#view", "To release it by force, sign in");
        assertThat(browser.texts(ACTION)).isEmpty();
        browser.tabTo("Sign in");
        browser.type(Keys.ENTER, Keys.TAB, LocalCluster.ADMIN_SECRET, Keys.ENTER);
        browser.await(ACTION);
        browser.tabTo("Release…");
        browser.type(Keys.ENTER, "by mistake", Keys.ESCAPE);

        CompletableFuture<LockGrant> next = queue(cluster.client("billing"), "ledger");
        browser.await("[aria-label=Queue]", "billing");
        assertThat(hung.releaseRequested().toCompletableFuture()).isNotDone();
        assertThat(browser.focused()).isEqualTo("Release…");

        browser.type(Keys.ENTER, "it hangs", Keys.TAB, Keys.TAB, Keys.TAB, Keys.ENTER);
        browser.await("#outcome", "has ended");
        assertThat(hung.releaseRequested())
                .succeedsWithin(Patience.LONG)
                .asString()
                .contains("it hangs")
                .doesNotContain("by mistake");
        assertThat(next).succeedsWithin(Patience.LONG);
    }

    @Test
    void aLockIsReleasedThroughNginxWithTheDocumentedSettings(@TempDir Path prefix)
            throws IOException {
        LockGrant hung = cluster.client("export").lock("ledger").acquire();
        try (Nginx proxy =
                Nginx.asDocumented(
                        prefix, new LoopbackPorts().next(), cluster.url(cluster.follower(1)))) {
            browser.open(proxy.url() + "/");
            browser.await("footer", "node n");
            signIn("", LocalCluster.ADMIN_SECRET);
            browser.go("lock?name=ledger", "export");
            browser.click(ACTION);
            browser.type("it hangs", Keys.ENTER);
            assertThat(hung.releaseRequested()).succeedsWithin(Patience.LONG);
            open(cluster.follower(1));
        }
    }

    @Test
    void aLateConfirmationSparesTheNextHolder() {
        LockGrant first = cluster.client("export").lock("ledger").acquire();
        signIn("", LocalCluster.ADMIN_SECRET);
        browser.go("lock?name=ledger", "export");
        browser.click(ACTION);
        first.release();
        LockGrant second = cluster.client("billing").lock("ledger").acquire();
        browser.await("[aria-label=Holders]", "billing");
        browser.type("it hangs", Keys.ENTER);
        browser.await(DIALOG + " [role=alert]", "token");
        assertThat(second.releaseRequested().toCompletableFuture()).isNotDone();
    }

    @Test
    void anAdministratorEndsASession() {
        LockGrant held = cluster.client("export").lock("ledger").acquire();
        browser.go("sessions", "export");
        assertThat(browser.texts(ACTION)).isEmpty();
        signIn("", LocalCluster.ADMIN_SECRET);
        browser.click(ACTION);
        browser.type("it hangs", Keys.ENTER);
        browser.await("#outcome", "has been told to stop");
        assertThat(held.lost()).succeedsWithin(Patience.LONG);
    }

    @Test
    void allPagesFitAPhoneAndAxeFindsNoBarriers() throws IOException {
        String name = "long".repeat(100);
        cluster.client(name).lock(name).acquire();
        queue(cluster.client("billing"), name);
        open(cluster.leader());
        browser.click(".canvas");
        browser.await(".cursor");
        browser.click("#account");
        browser.checkLooks();
        browser.type(Keys.TAB, LocalCluster.ADMIN_SECRET, Keys.ENTER);
        browser.await("#account", "Sign out");
        for (String page : List.of("", "locks", "sessions", "graph", "lock?name=" + name)) {
            browser.go(page, name);
            browser.checkLooks();
        }
        browser.click("[aria-label=Holders] a");
        browser.await("[aria-label=Holds]", name);
        browser.checkLooks();
        browser.go("lock?name=" + name, "Queue");
        browser.click(ACTION);
        browser.checkLooks();
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void usersSeeAndReleaseWhatTheirRightsAllow() throws IOException {
        cluster.change(new UserChange.Add("anyone", ""));
        cluster.change(new UserChange.Add("ops", Login.hash("of ops")));
        cluster.change(new UserChange.Add("support", Login.hash("of support")));
        cluster.change(new UserChange.Grant("support", new Right(Right.Action.FREE, "orders")));
        cluster.change(new UserChange.Grant("support", new Right(Right.Action.INSPECT, "stock")));
        RaftLockClient billing = cluster.client("billing");
        Stream.of("orders", "stock", "wages").forEach(name -> billing.lock(name).acquire());

        signIn("support", "of support");
        browser.go("locks", "orders");
        assertThat(browser.texts("td a")).containsExactly("orders", "stock");
        browser.go("lock?name=stock", "billing");
        assertThat(browser.texts(ACTION)).isEmpty();
        browser.go("lock?name=wages", "may not inspect");
        browser.go(
                "locks?prefix=wages",
                "No lock in use begins with wages among the locks that you may inspect.");
        browser.go("sessions", "No sessions that you may inspect.");
        browser.go(
                "history?prefix=stock",
                "No losses are recorded among the locks that you may inspect.");
        browser.go(
                "session?id=" + billing.sessionId().orElseThrow(),
                "It is not waiting for any lock that you may inspect.");
        browser.go("lock?name=orders", "billing", "Release…");

        cluster.closeClients();
        cluster.change(new UserChange.Remove("anyone"));
        browser.click("#account");
        browser.await("#view", "Only signed-in users");
        browser.signIn("support", "mistyped");
        browser.await(DIALOG + " [role=alert]", "secret");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void theOverviewTellsOfEachFailure() {
        int leader = cluster.leader();
        int follower = cluster.follower(1);
        open(leader);
        browser.await("#health", id(leader) + " leads", "All voters are reachable");
        cluster.abort(follower);
        browser.await("#health", "cannot reach " + id(follower), "One more failure");
        browser.await("tr[data-key=" + id(follower) + "]", "Unreachable");
        int other = cluster.follower(1);
        open(other);
        browser.await(
                "#health",
                id(other) + " cannot reach " + id(follower),
                "tolerance is 0 instead of 1");
        browser.await("tr[data-key=" + id(follower) + "]", "Unreachable");
        browser.await(".tiles", "Failure tolerance0 nodesNormally 1");
        open(leader);
        cluster.abort(other);
        browser.await("#health", "knows of no leader");
        cluster.abort(leader);
        browser.await("#health", "This node does not answer");
    }
}
