package io.raftlock.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.AdminPage;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.PlainSession;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.LocalCluster;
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

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The console's timelines, losses and busiest locks. The test that adds users comes last. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleHistoryIT {
    private static final String HOLDS = "[aria-label=History]";
    private static final String LOSSES = "[aria-label='Recent losses']";
    private static final String BUSIEST = "[aria-label='Busiest locks']";
    private static final String LANES = ".timeline .label";
    private static final String TOKENS = HOLDS + " [data-label=Token] code";

    @AutoClose static Browser browser;
    @AutoClose static LocalCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        browser = new Browser(folder);
        cluster = LocalCluster.in(folder).start();
    }

    @BeforeEach
    void open() {
        browser.resize(Browser.DESK, 900);
        browser.open(cluster.url(0));
        browser.await("footer", "node n1");
    }

    @AfterEach
    void noScriptHasFailed() {
        cluster.closeClients();
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void aFreeLockIsOpenedByNameAndShowsWhoLostItAndWhoCameNext() throws IOException {
        try (NodeConnection leader = cluster.connectToLeader()) {
            PlainSession paused = PlainSession.open(leader, Duration.ofSeconds(2), "paused").join();
            NodeConnection.as(Response.Granted.class, paused.acquire(new LockName("job")).join());
        }
        cluster.client("standby")
                .lock("job")
                .acquire(AcquireOptions.defaults().metadata("second try"))
                .release();
        awaitEnded("job", 2);

        browser.go("locks", "No lock is in use");
        browser.click("#prefix");
        browser.type("job");
        browser.click("#open");
        browser.await("#view", "is free", "standby", "second try", "Released", "paused", "Lost");
        assertThat(browser.texts(LANES)).containsExactly("paused", "standby");
        assertThat(browser.texts(".lane .lost:has(path) title"))
                .singleElement()
                .asString()
                .contains("paused", "session expired");
        assertThat(browser.widths(".lane rect")).hasSize(2).allMatch(width -> width >= 2);

        browser.click(".choices a[href*=lost]");
        browser.await(".choices [aria-current]", "Losses");
        assertThat(browser.texts(LANES)).containsExactly("paused");
    }

    @Test
    void aRecentLossLeadsToItsHoldAndNamesAndReasonsStayText() throws IOException {
        String markup = "\"'><i>&amp; ?#%2F+é</i>";
        LockGrant hung =
                cluster.client(markup)
                        .lock(markup)
                        .acquire(AcquireOptions.defaults().metadata(markup));
        force(markup, hung, markup + Character.toString(0x202e));
        cluster.client("next").lock(markup).acquire();

        browser.go("history?prefix=%22", "Recent losses");
        browser.await(LOSSES, markup, markup, "by admin-secret", markup + "\\u{202e}");
        browser.await(BUSIEST, markup);
        assertThat(browser.texts("i")).isEmpty();
        browser.checkLooks();

        browser.click(LOSSES + " a[href*=token]");
        browser.await(".choices [aria-current]", "Token " + hung.token().value());
        assertThat(browser.texts("h1")).containsExactly(markup);
        browser.await(HOLDS, "next", "Still held", markup, markup, "Lost", markup + "\\u{202e}");
        assertThat(browser.texts(LANES)).containsExactly(markup, "next");
        assertThat(browser.texts("i")).isEmpty();
    }

    @Test
    void overlappingHoldsHaveLanesOfTheirOwnAndOlderOnesAreOnTheNextPage() {
        RaftLockClient client = cluster.client("import");
        AcquireOptions limited = AcquireOptions.defaults().maxHold(Duration.ofSeconds(1));
        Stream.generate(() -> client.semaphore("pool", 60).acquireAsync(1, limited))
                .limit(60)
                .toList()
                .forEach(CompletableFuture::join);
        awaitEnded("pool", 60);

        browser.go("lock?name=pool", "Older holds");
        assertThat(browser.texts(LANES)).hasSizeGreaterThan(1).containsOnly("import");
        List<String> tokens = new ArrayList<>(browser.texts(TOKENS));
        browser.click("a.button");
        browser.await("#view", "Lost", "Newest holds");
        tokens.addAll(browser.texts(TOKENS));
        assertThat(tokens).hasSize(60);
    }

    @Test
    void theBusiestLocksAreRankedByGrantsOrByFailedTries() {
        RaftLockClient client = cluster.client("carts");
        RaftLockClient rival = cluster.client("rival");
        client.lock("busy/tried").acquire();
        for (int count = 0; count < 5; count++) {
            client.lock("busy/granted").acquire().release();
            assertThat(rival.lock("busy/tried").tryAcquire(Duration.ZERO)).isEmpty();
        }

        browser.go("history?prefix=busy/", "No losses are recorded");
        browser.await(BUSIEST, "busy/granted50", "busy/tried15");
        browser.click(".choices a[href*=families]");
        browser.await(BUSIEST, "Family", "busy/*65");
        browser.go("history?prefix=busy/", "busy/granted");
        browser.click(".choices a[href*=failed-tries]");
        browser.await(BUSIEST + " tbody tr:first-child", "busy/tried15");
        browser.click(BUSIEST + " a");
        browser.await("[aria-label=Holders]", "carts");
    }

    @Test
    void aPeriodSelectsHoldsUpToTheEndOfItsLastMinute() {
        cluster.client("report").lock("daily").acquire().release();
        awaitEnded("daily", 1);
        Instant minute = Instant.now().truncatedTo(ChronoUnit.MINUTES);

        browser.go(
                "lock?name=daily&until=2020-01-01T00:00:00Z",
                "No holds are recorded in this period");
        browser.go("lock?name=daily&since=2020-01-01T00:00:00Z&until=" + minute, "From");
        browser.await(".period[data-key$='" + minute + "']", "Show");
        browser.click(".period button");
        browser.await(".period[data-key$='59.999Z'] ~ .holds", "report");
    }

    /** A node has these only after a crash, so the answer is made up. */
    @Test
    void gapsAndEstimatedTimesAreMarked() throws IOException {
        browser.answer(
                "/v1/history",
                """
                {"node": "n1", "now": "2026-12-30T04:00:00Z", "cursor": null,
                 "holds": [
                  {"name": "old", "kind": "key", "token": "2", "client": {"name": "%s", "host": "", "pid": 0},
                   "began": "2026-12-30T03:30:00Z", "ended": "2026-12-30T03:40:00Z", "estimated": true,
                   "user": "billing", "lost": true, "message": "time limit reached"},
                  {"name": "old", "kind": "reservation", "token": "1", "client": {"name": "", "host": "", "pid": 0},
                   "began": null, "ended": "2026-12-30T03:00:00Z", "message": "expired"},
                  {"name": "old", "kind": "mutex", "token": "0", "client": {"name": "timeless", "host": "", "pid": 0},
                   "began": null, "ended": null, "outcome": "released", "message": "released"}],
                 "gaps": [
                  {"kind": "not-recorded", "from": "2026-12-30T03:10:00Z", "to": "2026-12-30T03:20:00Z",
                   "message": "The node was down."},
                  {"kind": "counted", "from": "2026-12-30T03:25:00Z", "to": null, "message": "Some were counted."},
                  {"kind": "deleted-long", "from": null, "to": "2026-12-23T00:00:00Z", "message": "Older holds are deleted."}]}
                """
                        .formatted("long".repeat(50)));

        browser.go("lock?name=old", "≈", "Unknown", "The node was down.", "are deleted.");
        browser.await(HOLDS, "timeless", "UnknownUnknownReleased");
        assertThat(browser.texts(".lane .gap")).containsExactly("The node was down.");
        assertThat(browser.texts(".lane .counted")).containsExactly("Some were counted.");
        assertThat(browser.texts(".lane .estimated")).hasSize(2);
        assertThat(browser.texts(LANES)).startsWith("reservation").endsWith("Gaps");
        browser.checkLooks();
        browser.resize(740, 900);
        assertThat(browser.contentWidth()).isEqualTo(740);
    }

    @Test
    void withoutHistoryALockStillShowsItsHolder(@TempDir Path folder) throws IOException {
        try (LocalCluster off =
                LocalCluster.in(folder).settings("history: {size-mib: 0}").start()) {
            off.client("export").lock("ledger").acquire();
            browser.open(off.url(0));
            browser.go("lock?name=ledger", "Holders", "export", "History", "history.size-mib");
            assertThat(browser.texts(".stale, #health .warn")).isEmpty();
            browser.go("history", "history.size-mib");
        }
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void usersSeeOnlyTheHistoryOfLocksThatTheyMayInspect() throws IOException {
        RaftLockClient billing = cluster.client("billing");
        for (String name : List.of("stock", "wages")) {
            force(name, billing.lock(name).acquire(), "it hangs");
        }
        cluster.closeClients();
        cluster.change(new UserChange.Add("ops", Login.hash("of ops")));
        cluster.change(new UserChange.Add("support", Login.hash("of support")));
        cluster.change(new UserChange.Grant("support", new Right(Right.Action.INSPECT, "stock")));

        browser.go("history", "Only signed-in users");
        browser.signIn("support", "of support");
        browser.await(LOSSES, "stock");
        assertThat(browser.texts("td a bdi")).containsExactly("stock", "stock");
        browser.click(LOSSES + " a");
        browser.await(HOLDS, "billing", "it hangs");
        browser.go("lock?name=wages", "may not inspect");
        assertThat(browser.texts(".timeline, table")).isEmpty();
    }

    private static void force(String name, LockGrant grant, String reason) throws IOException {
        try (NodeConnection leader = cluster.connectToLeader()) {
            leader.call(
                    new Request.ForceRelease(
                            LocalCluster.ADMIN_SECRET,
                            new LockName(name),
                            grant.token().value(),
                            0,
                            reason));
        }
        awaitEnded(name, 1);
    }

    /** History is written in the background, and a page that is too early waits five seconds. */
    private static void awaitEnded(String name, int holds) {
        String address = cluster.config(0).apiAddress().orElseThrow().toString();
        String path = "/v1/history?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
        Pattern ended = Pattern.compile("\"ended\": ?\"");
        Await.until(
                holds + " holds of " + name + " have ended",
                Patience.LONG,
                () ->
                        ended.matcher(AdminPage.read(address, path).orElse("")).results().count()
                                == holds);
    }

    @Test
    void aLocalTimeThatOccursTwiceIncludesBoth() {
        browser.useTimeZone("Europe/Berlin");
        try {
            browser.go("lock?name=twice&until=2020-10-25T00:30:00Z", "From");
            browser.await(".period[data-key$='00:30:00Z']", "Show");
            browser.click(".period button");
            browser.await(".period[data-key$='2020-10-25T01:30:59.999Z']", "Show");
        } finally {
            browser.useTimeZone("");
        }
    }
}
