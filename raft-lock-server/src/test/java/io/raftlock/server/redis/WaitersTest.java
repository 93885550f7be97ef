package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A subscriber is woken when a try can succeed, and is left alone when it would only fail. */
@Tag("slow")
class WaitersTest {
    private static final String COUNTED_LOCK =
            """
            if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
            redis.call('HINCRBY', KEYS[1], 'me', 1)
            redis.call('EXPIRE', KEYS[1], 600)
            return 1
            """;

    /** A stopping leader that has no successor after this time closes its port. */
    private static final Duration STEP_DOWN_TIMEOUT = Duration.ofSeconds(2);

    @AutoClose private LocalCluster cluster;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        cluster = LocalCluster.in(folder).nodes(3).withRedisPort().start();
    }

    private static String channel(String key) {
        return "redisson_lock__channel:{" + key + "}";
    }

    private static List<String> wakeUp(String key) {
        return List.of("$message", "$" + channel(key), "$0");
    }

    private static void subscribe(RespClient waiter, String key) throws IOException {
        assertThat(waiter.call("SUBSCRIBE", channel(key))).asString().startsWith("[$subscribe");
    }

    @Test
    void onlyAWaiterWhoseLockIsNotAKeyGetsReminders() throws IOException {
        try (RespClient holder = RespClient.to(cluster, cluster.leader());
                RespClient waiter = RespClient.to(cluster, cluster.leader());
                RaftLockClient java = cluster.client("java")) {
            assertThat(holder.run("SET key v NX PX 600000")).isEqualTo("+OK");
            java.lock("java").lock();
            for (String name : List.of("key", "java")) {
                subscribe(waiter, name);
                assertThat(waiter.read()).as("on subscribing").isEqualTo(wakeUp(name));
            }

            // Reminders come in the order of the subscriptions.
            assertThat(List.of(waiter.read(), waiter.read())).containsOnly(wakeUp("java"));
        }
    }

    @Test
    void nobodyIsWokenWithoutALeader() throws IOException {
        int survivor = cluster.leader();
        List.of(cluster.follower(1), cluster.follower(2)).forEach(cluster::abort);
        Await.until(
                "it has stepped down",
                Patience.LONG,
                () -> cluster.health(survivor).contains("no leader"));

        try (RespClient waiter = RespClient.to(cluster, survivor)) {
            subscribe(waiter, "free");

            // The node closes the connection after 3 s, which is after the first reminder was due.
            assertThatExceptionOfType(EOFException.class).isThrownBy(waiter::read);
        }
    }

    @Test
    void aHostThatPollsTheSentinelsKeepsAllButItsConnectionsForPlainKeysThroughAnOutage()
            throws IOException {
        int survivor = cluster.leader();
        try (RespClient sentinel = RespClient.to(cluster, survivor);
                RespClient pooled = RespClient.to(cluster, survivor);
                RespClient otherLibrary = RespClient.to(cluster, survivor)) {
            assertThat(pooled.call("EVAL", COUNTED_LOCK, "1", "counted")).isEqualTo(1L);
            assertThat(otherLibrary.run("SET plain v NX PX 600000")).isEqualTo("+OK");
            sentinel.run("SENTINEL GET-MASTER-ADDR-BY-NAME " + cluster.config(survivor).cluster());
            List.of(cluster.follower(1), cluster.follower(2)).forEach(cluster::abort);

            // Each takes 4 s, and other connections are closed after 3 s.
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(sentinel.run("WATCH job")).asString().startsWith("-TRYAGAIN");
            }

            assertThat(pooled.run("ECHO open")).isEqualTo("$open");
            assertThatIOException().isThrownBy(() -> otherLibrary.run("ECHO closed"));
        }
    }

    @Test
    void aLeaderThatStopsDoesNotKeepARedissonClientThatPollsNoSentinel() throws IOException {
        int leader = cluster.leader();
        CompletableFuture<Void> stopped;
        try (RespClient redisson = RespClient.to(cluster, leader);
                RespClient plain = RespClient.to(cluster, leader)) {
            assertThat(redisson.call("EVAL", COUNTED_LOCK, "1", "counted")).isEqualTo(1L);
            assertThat(plain.run("SET plain v NX PX 600000")).isEqualTo("+OK");

            stopped = CompletableFuture.runAsync(() -> cluster.stop(leader));

            assertThatExceptionOfType(EOFException.class).isThrownBy(redisson::read);
            assertThat(plain.run("ECHO open")).isEqualTo("$open");
        }
        stopped.join();
    }

    @Test
    void aLeaderThatStopsServesItsClientsUntilTheyHaveMoved() throws IOException {
        int attempt = 1;
        while (!handsOverWhileServing("job" + attempt)) {
            assertThat(++attempt).as("attempts to hand over in time").isLessThanOrEqualTo(3);
            cluster.heal();
        }
    }

    /** Stops the leader under a client. Returns false if no successor took over in time. */
    private boolean handsOverWhileServing(String key) throws IOException {
        int leader = cluster.leader();
        String master = "SENTINEL GET-MASTER-ADDR-BY-NAME " + cluster.config(leader).cluster();
        CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);
        try (RespClient client = RespClient.to(cluster, leader)) {
            assertThat(client.run("SET " + key + " v NX PX 600000")).isEqualTo("+OK");
            Object before = client.run(master);
            String sha = client.call("SCRIPT", "LOAD", COUNTED_LOCK).toString().substring(1);
            assertThat(client.call("EVALSHA", sha, "1", key + "/a")).isEqualTo(1L);

            long startNanos = System.nanoTime();
            stopped = CompletableFuture.runAsync(() -> cluster.stop(leader));

            if (!isServedUntilTheMasterChanges(client, master, before, key)) {
                assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                        .as("the time until the port closed")
                        .isGreaterThanOrEqualTo(STEP_DOWN_TIMEOUT);
                return false;
            }
            assertThat(client.call("EVALSHA", sha, "1", key + "/b"))
                    .asString()
                    .startsWith("-TRYAGAIN");
            assertThatIOException().isThrownBy(() -> RespClient.to(cluster, leader).close());
            assertThat(client.run("DEL " + key)).isEqualTo(1L);
            assertThatIOException()
                    .isThrownBy(() -> client.call("EVAL", COUNTED_LOCK, "1", key + "/c"));
            try (RespClient other = RespClient.to(cluster, cluster.leader())) {
                assertThat(other.run("EXISTS " + key + "/c")).isEqualTo(0L);
            }
            return true;
        } finally {
            stopped.join();
        }
    }

    /** Reads the key until the master changes. Returns false if the port closes first. */
    private static boolean isServedUntilTheMasterChanges(
            RespClient client, String master, Object before, String key) {
        try {
            while (client.run(master).equals(before)) {
                Object reply = client.run("EXISTS " + key);
                if (reply.toString().startsWith("-TRYAGAIN this node is stopping")) {
                    return false;
                }
                assertThat(reply).isEqualTo(1L);
            }
            return true;
        } catch (IOException closed) {
            return false;
        }
    }
}
