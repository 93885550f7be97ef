package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftlock.harness.cluster.AdminPage;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;
import io.raftlock.server.WireTap;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Raft works throughout, but the followers lose their relay links to the leader. No node reaches
 * another's client port.
 */
class CutOffFollowerTest {
    private static final int NODES = 3;
    private static final String CHANNEL = "redisson_lock__channel:{job}";

    /** The call id, direction and code with which a node asks for a relay link. */
    private static final String RELAY_REQUEST = "\0\0\0\0\0\0\0\1\0\0\21";

    private final WireTap[] proxies = new WireTap[NODES];
    private LocalCluster cluster;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        LoopbackPorts ports = new LoopbackPorts();
        LocalCluster.Builder builder = LocalCluster.in(folder).nodes(NODES).withRedisPort();
        for (int node = 0; node < NODES; node++) {
            int raftPort = ports.next();
            proxies[node] = new WireTap(raftPort, "127.0.0.2");
            builder.raftBehindProxy(node, raftPort)
                    .behindProxy(node, "127.0.0.1:" + ports.next(), "127.0.0.1:" + ports.next());
        }
        cluster = builder.start();
    }

    @AfterEach
    void stop() {
        cluster.close();
        List.of(proxies).forEach(WireTap::close);
    }

    private Optional<String> api(int node, String path) {
        return AdminPage.read(cluster.config(node).apiAddress().orElseThrow().toString(), path);
    }

    private void cutOff(int follower, int leader) {
        proxies[leader].block(opening -> opening.contains(RELAY_REQUEST));
        Await.until("it is unhealthy", Duration.ofSeconds(20), () -> !cluster.isServing(follower));
    }

    @Test
    void everyCheckFailsAndRecoversWithoutAnyCaller() throws Exception {
        int leader = cluster.leader();
        int follower = cluster.follower(1);
        String problem = "cannot reach the leader " + LocalCluster.id(leader);

        cutOff(follower, leader);

        assertThat(cluster.health(follower)).isEqualTo(LocalCluster.id(follower) + " " + problem);
        assertThat(AdminPage.read(cluster.adminAddress(follower), "/health")).isEmpty();
        assertThat(AdminPage.read(cluster.adminAddress(follower), "/metrics").orElseThrow())
                .contains("\nraftlock_can_grant 0", "\nraftlock_has_leader 1");
        HttpResponse<String> health =
                HttpClient.newHttpClient()
                        .send(
                                HttpRequest.newBuilder(
                                                URI.create(cluster.url(follower) + "/health"))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString());
        assertThat(health.statusCode()).isEqualTo(503);
        assertThat(health.body()).contains("NO_LEADER", "\"canGrant\":false", problem);
        assertThat(api(follower, "/v1/cluster").orElseThrow())
                .contains("\"canGrant\":false", problem);
        try (RespClient redis = RespClient.to(cluster, follower)) {
            assertThat(redis.run("PING"))
                    .isEqualTo("-TRYAGAIN this node " + problem + ": use another node");
        }
        assertThat(cluster.isServing(leader)).isTrue();

        proxies[leader].block(opening -> false);

        Await.until("it is healthy again", Patience.LONG, () -> cluster.isServing(follower));
        assertThat(api(follower, "/health").orElseThrow()).contains("\"canGrant\":true");
        try (RespClient redis = RespClient.to(cluster, follower)) {
            assertThat(redis.run("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void theRaftPortIsAllThatAFollowerNeeds() throws IOException {
        int follower = cluster.follower(1);

        try (RespClient redis = RespClient.to(cluster, follower)) {
            assertThat(redis.run("SET job me NX PX 9000")).isEqualTo("+OK");
        }
        assertThat(api(follower, "/v1/lock?name=job").orElseThrow()).contains("\"token\"");
        assertThat(cluster.isServing(follower)).isTrue();
    }

    @Test
    void subscribersStayWhileOtherConnectionsAreClosed() throws IOException {
        int leader = cluster.leader();
        int follower = cluster.follower(1);
        try (RespClient waiter = RespClient.to(cluster, follower);
                RespClient pooled = RespClient.to(cluster, follower)) {
            waiter.run("HELLO 3");
            assertThat(waiter.run("SUBSCRIBE " + CHANNEL)).as("a push").isEqualTo(">3");
            assertThat(pooled.run("PING")).isEqualTo("+PONG");

            cutOff(follower, leader);

            assertThatExceptionOfType(EOFException.class).isThrownBy(pooled::read);
            waiter.send("PING");
            String reply;
            do {
                reply = waiter.read().toString();
            } while (!reply.startsWith("+") && !reply.startsWith("-"));
            assertThat(reply).isEqualTo("+PONG");
        }
    }
}
