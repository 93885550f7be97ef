package io.raftlock.server.metrics;

import static io.raftlock.server.LocalCluster.id;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.raftlock.client.LockGrant;
import io.raftlock.harness.cluster.AdminPage;
import io.raftlock.harness.cluster.Meters;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.PlainSession;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.SourceTree;
import io.raftlock.server.Installed;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The metrics of real nodes, and the alerts and the dashboard that are built on them. */
class MonitoringTest {
    private static final Path ALERTS = SourceTree.file("monitoring/alerts.yml");
    private static final Path OPTIONAL_ALERTS = ALERTS.resolveSibling("stuck-lock-alerts.yml");
    private static final Path DASHBOARD = SourceTree.file("monitoring/dashboard.json");
    private static final Pattern METRIC = Pattern.compile("\\b(raftlock|jvm)_\\w+");

    @TempDir static Path folder;
    @AutoClose static LocalCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                LocalCluster.in(folder)
                        .nodes(3)
                        .withRedisPort()
                        .settings(
                                "snapshot: {interval: 1s, margin: 1}",
                                "session: {min-ttl: 1s}",
                                "metrics: {ignored-prefixes: [elections/]}")
                        .start();
    }

    @AfterEach
    void closeClients() {
        cluster.closeClients();
    }

    private static String scrape() {
        return Await.value(
                "the leader names its peers",
                Patience.LONG,
                () ->
                        AdminPage.read(cluster.adminAddress(cluster.leader()), "/metrics")
                                .filter(text -> text.contains("raftlock_peer_reachable")));
    }

    private static double of(int node, String metric) {
        return Await.value(
                        "the node answers",
                        Patience.LONG,
                        () -> Meters.of(cluster.adminAddress(node)))
                .values()
                .getOrDefault("raftlock_" + metric, Double.NaN);
    }

    private static double sum(String metric) {
        return cluster.running().stream().mapToDouble(node -> of(node, metric)).sum();
    }

    private static void awaitSum(String metric, double value) {
        Await.until(metric + " add up to " + value, Patience.LONG, () -> sum(metric) == value);
    }

    private static void awaitAtLeader(String metric, double value) {
        Await.until(
                metric + " is " + value,
                Patience.LONG,
                () -> of(cluster.leader(), metric) == value);
    }

    private static List<String> names(String text) {
        return METRIC.matcher(text).results().map(MatchResult::group).distinct().toList();
    }

    private static List<String> alertNames() throws IOException {
        List<String> names = new ArrayList<>();
        for (Path rules : List.of(ALERTS, OPTIONAL_ALERTS)) {
            names.addAll(new YAMLMapper().readTree(rules.toFile()).findValuesAsText("alert"));
        }
        return names;
    }

    private static void awaitAbove(String metric, double value) {
        Await.until(
                metric + " exceeds " + value,
                Patience.LONG,
                () -> of(cluster.leader(), metric) > value);
    }

    private static void promtool(String input, String... arguments) {
        Programs.check(
                Patience.LONG,
                Stream.concat(Stream.of(Installed.program("promtool")), Stream.of(arguments))
                        .toList(),
                input);
    }

    @Test
    void aNodeHasEachMetricThatAlertsAndDashboardName() throws IOException {
        System.gc();
        Await.until("a pause is counted", Patience.LONG, () -> scrape().contains("jvm_gc_pause"));
        // These nodes have no certificates.
        assertThat(names(scrape()))
                .containsAll(
                        names(
                                        Files.readString(ALERTS)
                                                + Files.readString(OPTIONAL_ALERTS)
                                                + Files.readString(DASHBOARD))
                                .stream()
                                .filter(name -> !name.startsWith("raftlock_tls_"))
                                .toList());
    }

    @Test
    void theManualHasEachMetricAndAlert() throws IOException {
        assertThat(Files.readString(SourceTree.file("docs/operate/monitoring.md")))
                .contains(
                        scrape().lines()
                                .filter(line -> line.startsWith("# TYPE raftlock"))
                                .map(line -> line.split(" ")[2])
                                .toList())
                .contains(alertNames());
    }

    @Test
    void promtoolAcceptsTheMetricsAndEachAlertFiresWhenItShould() throws IOException {
        promtool(
                String.join(
                                "\n",
                                scrape().lines()
                                        .filter(line -> line.contains("raftlock_"))
                                        .toList())
                        + "\n",
                "check",
                "metrics");
        promtool("", "check", "rules", ALERTS.toString(), OPTIONAL_ALERTS.toString());
        Path tests = ALERTS.resolveSibling("alerts-test.yml");
        promtool("", "test", "rules", tests.toString());
        assertThat(Files.readString(tests)).contains(alertNames());
    }

    @Test
    void promtoolAcceptsTheQueriesOfTheDashboard() throws IOException {
        List<Map<String, String>> rules = new ArrayList<>();
        for (String query :
                new ObjectMapper().readTree(DASHBOARD.toFile()).findValuesAsText("expr")) {
            rules.add(
                    Map.of(
                            "record",
                            "query" + rules.size(),
                            "expr",
                            query.replaceAll("\\$__\\w+", "5m")));
        }
        assertThat(rules).isNotEmpty();
        Path file = folder.resolve("queries.yml");
        new YAMLMapper()
                .writeValue(
                        file.toFile(),
                        Map.of("groups", List.of(Map.of("name", "dashboard", "rules", rules))));
        promtool("", "check", "rules", file.toString());
    }

    @Test
    void theTimeToAcquireIncludesTheWaitForTheHolder() {
        double acquires = sum("acquire_seconds_count");
        double waited = sum("acquire_seconds_sum");
        double holds = sum("hold_seconds_count");
        double held = sum("hold_seconds_sum");
        long startNanos = System.nanoTime();
        LockGrant first = cluster.client("first").lock("a").acquire();
        CompletableFuture<LockGrant> second = cluster.client("second").lock("a").acquireAsync();
        awaitAtLeader("longest_queue", 1);
        first.extend(Duration.ofMillis(500));
        second.join().release();

        awaitSum("acquire_seconds_count", acquires + 2);
        awaitSum("hold_seconds_count", holds + 2);
        awaitSum("holds_lost_total{reason=\"max_hold_reached\"}", 1);
        awaitSum("longest_queue", 0);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        assertThat(sum("acquire_seconds_sum") - waited).isBetween(0.49, seconds);
        assertThat(sum("hold_seconds_sum") - held).isBetween(0.49, seconds);
        assertThat(sum("commit_seconds_sum")).isPositive();
        assertThat(of(cluster.follower(1), "log_sync_seconds_sum")).isPositive();
    }

    @Test
    void eachLeaderReportsTheOldestHoldAndWaitOutsideTheIgnoredPrefixes() throws IOException {
        String hold = "oldest_hold_age_seconds";
        String wait = "oldest_wait_age_seconds";
        cluster.client("elected").lock("elections/a").acquire();
        CompletableFuture<LockGrant> unused =
                cluster.client("standby").lock("elections/a").acquireAsync();
        long startNanos = System.nanoTime();
        LockGrant stuck = cluster.client("hung").lock("nightly").acquire();
        CompletableFuture<LockGrant> next = cluster.client("next").lock("nightly").acquireAsync();
        awaitAbove(wait, 3);
        double age = of(cluster.leader(), hold);
        assertThat(age).isBetween(3.0, (System.nanoTime() - startNanos) / 1e9);
        assertThat(of(cluster.follower(1), hold)).isNaN();

        // An entry carries the cluster clock over to the next leader.
        cluster.client("other").lock("c").acquire().release();
        cluster.abort(cluster.leader());
        cluster.heal();
        awaitAbove(hold, 0);
        assertThat(of(cluster.leader(), hold)).isGreaterThanOrEqualTo(age);
        awaitAbove(wait, 0);

        stuck.release();
        next.join().release();
        awaitAtLeader(hold, 0);
        awaitAtLeader(wait, 0);
    }

    @Test
    void expiredSessionsAreCountedApartFromClosedOnesAndByOneNode() throws IOException {
        String closed = "sessions_ended_total{reason=\"closed\"}";
        double before = sum(closed);
        try (NodeConnection silent = cluster.connectToLeader()) {
            PlainSession.open(silent, Duration.ofSeconds(1), "silent").join();
        }
        awaitSum("sessions_ended_total{reason=\"expired\"}", 1);
        cluster.client("orderly").lock("b").acquire();
        cluster.closeClients();
        awaitSum("sessions", 0);
        awaitSum(closed, before + 1);
    }

    @Test
    void aLostLeaderShowsAsAnElectionAndAnUnreachablePeer() throws IOException {
        int lost = cluster.leader();
        int survivor = cluster.follower(1);
        String reachable = "peer_reachable{peer=\"" + id(lost) + "\"}";
        Await.until(
                "there is a snapshot", Patience.LONG, () -> of(lost, "snapshot_age_seconds") >= 0);
        double elections = of(survivor, "elections_total");
        cluster.abort(lost);
        awaitAtLeader(reachable, 0);
        awaitSum("has_leader", 2);
        assertThat(of(survivor, "elections_total")).isGreaterThan(elections);
        awaitSum("failure_tolerance", 0);
        awaitSum("configured_failure_tolerance", 2);
        awaitSum("voters", 6);
        awaitSum("awaited_members", 0);
        String warning = "failure tolerance is 0 instead of 1 (" + id(lost) + " is unreachable)";
        for (int node : cluster.running()) {
            Await.until(
                    id(node) + " serves, and says that it is degraded",
                    Patience.LONG,
                    () ->
                            AdminPage.read(cluster.adminAddress(node), "/health")
                                    .filter(text -> text.contains("; degraded: " + warning))
                                    .isPresent());
            JsonNode json =
                    new ObjectMapper()
                            .readTree(
                                    AdminPage.read(
                                                    URI.create(cluster.url(node)).getAuthority(),
                                                    "/v1/cluster")
                                            .orElseThrow());
            assertThat(json.get("members"))
                    .filteredOn(member -> member.get("id").asText().equals(id(lost)))
                    .singleElement()
                    .matches(member -> !member.get("reachable").asBoolean(true));
            assertThat(scrape()).contains("cluster_id=\"" + json.get("clusterId").asText() + "\"");
        }
        cluster.heal();
        awaitSum("failure_tolerance", 3);
        awaitAtLeader(reachable, 1);
        assertThat(of(lost, "snapshot_age_seconds")).isBetween(0.0, 3600.0);
    }
}
