package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.AdminPage;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.PlainSession;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Unchecked;
import io.raftlock.protocol.HistoryQuery;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The story of a lost lock survives restarts, and is told by a leader that did not see it. */
@Tag("long")
class LockHistoryIT {
    private static final String NAME = "nightly";
    private static final Duration BOUND = Patience.LONG;
    private static final Duration SHORT_TTL = Duration.ofSeconds(1);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final LoopbackPorts PORTS = new LoopbackPorts();

    @Test
    void aLeaderThatMissedALossReportsItAfterAllNodesWereKilled() throws Exception {
        ClusterRun.onThreeNodes("lock-history", SnapshotCatchUpIT.OFTEN, this::run);
    }

    private void run(ProcessCluster cluster) throws IOException {
        NodeProcess away = cluster.awaitFollower(BOUND);
        away.kill();
        Map<NodeProcess, String> apis = new HashMap<>();
        cluster.nodes().forEach(node -> apis.put(node, addApi(node)));
        JsonNode before;
        try (RaftLockClient next = ClusterRun.client(cluster, BOUND)) {
            before = loseAndPassOn(cluster, next);
            SnapshotCatchUpIT.writeUntilTheLogIsCut(cluster, next);
            away.start();
            cluster.awaitAgreement();
            SnapshotCatchUpIT.makeLead(cluster, away, next);
        }
        killAllAndRestart(cluster, away);

        assertThat(ownHolds(away)).as("the leader skipped these holds by a snapshot").isEmpty();
        assertThat(awaitBothHolds(() -> historyOverHttp(apis.get(away)))).isEqualTo(before);
        assertThat(awaitBothHolds(() -> Optional.of(history(cluster, "--json")))).isEqualTo(before);
        assertThat(history(cluster).lines())
                .satisfiesOnlyOnce(
                        line -> assertThat(line).contains("LOST, session expired", "paused"))
                .satisfiesOnlyOnce(line -> assertThat(line).contains("released"));

        List<NodeProcess> followers =
                cluster.nodes().stream().filter(node -> !node.equals(away)).toList();
        cluster.awaitAgreement();
        followers.getLast().kill();
        assertThat(awaitBothHolds(() -> historyOverHttp(apis.get(followers.getFirst()))))
                .as("only the node that is asked has these holds")
                .isEqualTo(before);
    }

    /** Takes effect at the node's next start. */
    private static String addApi(NodeProcess node) {
        String api = "127.0.0.1:" + PORTS.next();
        try {
            Files.writeString(
                    node.spec().configFile(),
                    "\napi-address: " + api + "\n",
                    StandardOpenOption.APPEND);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return api;
    }

    private static Optional<String> historyOverHttp(String api) {
        return AdminPage.read(api, "/v1/history?name=" + NAME);
    }

    /** Returns the two holds, the newest first. */
    private static JsonNode loseAndPassOn(ProcessCluster cluster, RaftLockClient next) {
        Instant start = Instant.now();
        long lostToken = Await.value("a silent client has the lock", BOUND, () -> take(cluster));
        next.lock(NAME).acquire().release();
        JsonNode holds = awaitBothHolds(() -> Optional.of(history(cluster, "--json")));
        assertThat(holds.findValuesAsText("outcome"))
                .containsExactly("released", "session-expired");
        assertThat(holds.get(1).path("token").asLong()).isEqualTo(lostToken);
        assertThat(Instant.parse(holds.get(1).path("ended").asText()))
                .isBetween(start, Instant.now().plus(SHORT_TTL));
        return holds;
    }

    /** Returns the token, or empty if the session expired even before the acquire. */
    private static Optional<Long> take(ProcessCluster cluster) {
        try (NodeConnection leader = cluster.awaitLeader(BOUND).connect()) {
            return PlainSession.open(leader, SHORT_TTL, "paused")
                                    .thenCompose(session -> session.acquire(new LockName(NAME)))
                                    .exceptionally(notLeading -> new Response.Unknown(""))
                                    .join()
                            instanceof Response.Granted granted
                    ? Optional.of(granted.grant().token())
                    : Optional.empty();
        }
    }

    /** The leader wins again, because its only voter at first has missed committed entries. */
    private static void killAllAndRestart(ProcessCluster cluster, NodeProcess leader) {
        NodeProcess behind =
                cluster.nodes().stream()
                        .filter(node -> !node.isRunning())
                        .findFirst()
                        .orElseGet(() -> cluster.awaitFollower(BOUND));
        behind.kill();
        try (RaftLockClient client = ClusterRun.client(cluster, BOUND)) {
            client.lock("missed").acquire().release();
        }
        cluster.nodes().forEach(NodeProcess::kill);
        leader.start();
        behind.start();
        assertThat(cluster.awaitLeader(BOUND)).isSameAs(leader);
        cluster.start();
    }

    /** Asks until a page has two holds with exact times. */
    private static JsonNode awaitBothHolds(Supplier<Optional<String>> page) {
        return Await.value(
                "the history has both holds",
                BOUND,
                () -> page.get().map(LockHistoryIT::holds).filter(LockHistoryIT::areTwoExact));
    }

    private static boolean areTwoExact(JsonNode holds) {
        return holds.findValuesAsText("estimated").equals(List.of("false", "false"));
    }

    private static List<HoldRecord> ownHolds(NodeProcess node) throws IOException {
        HistoryQuery query = new HistoryQuery(NAME, false, 0, 0, "", 0, false);
        Request read = new Request.ReadHistory("", query, HoldRecord.Id.OPEN, 10, true);
        try (NodeConnection connection = NodeConnection.open(node.spec().clientAddress(), BOUND)) {
            return NodeConnection.as(Response.History.class, connection.call(read)).holds();
        }
    }

    private static String history(ProcessCluster cluster, String... options) {
        List<String> command =
                Distribution.find().command(List.of(cluster.endpoints()), "history", NAME);
        command.addAll(List.of(options));
        return Programs.check(BOUND, command, "");
    }

    private static JsonNode holds(String page) {
        return Unchecked.get(() -> JSON.readTree(page)).path("holds");
    }
}
