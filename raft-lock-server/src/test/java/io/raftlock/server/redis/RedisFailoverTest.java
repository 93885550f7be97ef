package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

class RedisFailoverTest {
    private LocalCluster cluster;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        cluster = LocalCluster.in(folder).nodes(3).withRedisPort().start();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void keysWaitsAndCommandsInFlightSurviveTheLeader() throws IOException {
        int follower = cluster.follower(1);
        try (RespClient redis = RespClient.to(cluster, follower);
                RespClient waiter = RespClient.to(cluster, follower);
                RaftLockClient java = cluster.client("java")) {
            assertThat(redis.run("SET held v NX PX 600000")).isEqualTo("+OK");
            long token = (Long) redis.run("RAFTLOCK.TOKEN held v");
            waiter.send("RAFTLOCK.ACQUIRE held next 600000 600000");
            Await.until(
                    "it waits",
                    Patience.LONG,
                    () -> java.describe("held").orElseThrow().waiters() == 1);
            int count = 2_000;
            for (int i = 0; i < count; i++) {
                redis.send("SET k%d v NX PX 600000".formatted(i));
            }
            cluster.abort(cluster.leader());

            // A retry that took effect twice would find its own key.
            for (int i = 0; i < count; i++) {
                assertThat(redis.read()).isEqualTo("+OK");
            }
            assertThat(redis.run("DELEX held IFEQ v")).isEqualTo(1L);
            assertThat((Long) ((List<?>) waiter.read()).get(0)).isGreaterThan(token);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatStopsTakesItsWaitsOutOfTheQueue(boolean isLeader) throws IOException {
        int stopping = isLeader ? cluster.leader() : cluster.follower(1);
        try (RespClient holder = RespClient.to(cluster, cluster.follower(2));
                RespClient waiter = RespClient.to(cluster, stopping);
                RaftLockClient java = cluster.client("java")) {
            assertThat(holder.run("SET job v NX PX 600000")).isEqualTo("+OK");
            waiter.send("RAFTLOCK.ACQUIRE job next 600000 600000");
            Await.until(
                    "it waits",
                    Patience.LONG,
                    () -> java.describe("job").orElseThrow().waiters() == 1);

            cluster.stop(stopping);

            assertThat(waiter.read())
                    .isEqualTo("-TRYAGAIN this node is stopping: use another node");
            assertThat(holder.run("DELEX job IFEQ v")).isEqualTo(1L);
            assertThat(holder.run("SET job v NX PX 600000")).isEqualTo("+OK");
        }
    }

    @Test
    void withoutAMajorityNoReplyIsAGuess() throws IOException {
        int leader = cluster.leader();
        try (RespClient unsure = RespClient.to(cluster, leader);
                RaftLockClient java = cluster.client("java")) {
            RespClient waiter = RespClient.to(cluster, leader);
            assertThat(unsure.run("SET a v NX PX 600000")).isEqualTo("+OK");
            assertThat(waiter.run("SET c v NX PX 600000")).isEqualTo("+OK");
            waiter.send("RAFTLOCK.ACQUIRE c next 600000 600000");
            Await.until(
                    "it waits",
                    Patience.LONG,
                    () -> java.describe("c").orElseThrow().waiters() == 1);
            List.of(cluster.follower(1), cluster.follower(2)).forEach(cluster::abort);

            waiter.close();

            // Refused if the leader has stepped down already, and unknown otherwise.
            try {
                assertThat(unsure.run("DEL a")).asString().startsWith("-TRYAGAIN");
            } catch (EOFException unknown) {
                assertThatExceptionOfType(IOException.class).isThrownBy(() -> unsure.run("PING"));
            }
        }
        try (RespClient late = RespClient.to(cluster, leader)) {
            // One after the other, they would take longer than the limit of a test.
            int count = 1_000;
            for (int i = 0; i < count; i++) {
                late.send("SET b v NX PX 600000");
            }
            for (int i = 0; i < count; i++) {
                assertThat(late.read()).asString().startsWith("-TRYAGAIN");
            }
            assertThatExceptionOfType(EOFException.class).as("it hangs up").isThrownBy(late::read);
        }
        try (RespClient probe = RespClient.to(cluster, leader);
                RespClient sentinel = RespClient.to(cluster, leader)) {
            probe.send("PING");
            assertThatExceptionOfType(EOFException.class)
                    .isThrownBy(() -> sentinel.run("SENTINEL MASTERS"));
            assertThat(probe.read()).asString().startsWith("-TRYAGAIN");
        }

        cluster.heal();
        try (RespClient late = RespClient.to(cluster, leader)) {
            assertThat(late.run("EXISTS b")).isEqualTo(0L);
            assertThat(late.run("DEL c")).isEqualTo(1L);
            assertThat(late.run("SET c v NX PX 1000")).as("the wait is cancelled").isEqualTo("+OK");
        }
    }

    @Test
    void aPatternSubscriberLearnsOfTheNewMaster() throws IOException {
        try (RespClient redis = RespClient.to(cluster, cluster.follower(1))) {
            assertThat(redis.run("ROLE")).isEqualTo(List.of("$master", 0L, List.of()));
            assertThat(redis.run("PSUBSCRIBE __keyevent@*")).asString().startsWith("-ERR");
            redis.run("SENTINEL MASTERS");
            assertThat(redis.run("PSUBSCRIBE *")).isEqualTo(List.of("$psubscribe", "$*", 1L));

            cluster.stop(cluster.leader());

            assertThat(redis.read()).asString().startsWith("[$pmessage, $*, $+switch-master, ");
            assertThat(redis.run("PUNSUBSCRIBE")).isEqualTo(List.of("$punsubscribe", "$*", 0L));
        }
    }
}
