package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionState;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** What the Actuator says of a program with a web server. */
class ActuatorTest {

    @Configuration
    @EnableAutoConfiguration
    static class Program {}

    private static ConfigurableApplicationContext start(String endpoint) {
        return new SpringApplicationBuilder(Program.class)
                .run(
                        "--server.port=0",
                        "--management.endpoint.health.show-details=always",
                        "--management.endpoint.health.probes.enabled=true",
                        "--raft-lock.session-ttl=1s",
                        "--raft-lock.endpoints=" + endpoint);
    }

    static String health(ConfigurableApplicationContext program, String path)
            throws IOException, InterruptedException {
        String port = program.getEnvironment().getRequiredProperty("local.server.port");
        URI uri = URI.create("http://127.0.0.1:" + port + "/actuator/health" + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void theClusterIsUpBeforeTheFirstLockAndAfterALoss() throws Exception {
        try (ConfigurableApplicationContext program = start(TestNode.endpoint())) {
            assertThat(health(program, "/raftLock"))
                    .contains("\"status\":\"UP\"", "\"session\":\"NONE\"");

            RaftLockClient client = program.getBean(RaftLockClient.class);
            LockGrant grant = client.lock("health").acquire();
            assertThat(health(program, "/raftLock")).contains("\"session\":\"ACTIVE\"");

            TestNode.stopUntil(() -> client.sessionState() == SessionState.LOST);
            assertThat(grant.isHeld()).isFalse();
            assertThat(health(program, "/raftLock"))
                    .contains("\"status\":\"UP\"", "\"session\":\"LOST\"");
        }
    }

    @Test
    void theMetersOfTheClientAreInTheRegistryOfTheProgram() {
        try (ConfigurableApplicationContext program = start(TestNode.endpoint())) {
            program.getBean(RaftLockClient.class).lock("meters").run(() -> {});

            assertThat(
                            program.getBean(MeterRegistry.class)
                                    .get("raftlock.client.acquires")
                                    .tag("outcome", "acquired")
                                    .timer()
                                    .count())
                    .isEqualTo(1);
        }
    }

    @Test
    void waitsAreObservedInTheRegistryOfTheApplication() {
        try (ConfigurableApplicationContext program = start(TestNode.endpoint())) {
            program.getBean(RaftLockClient.class).lock("observed").run(() -> {});

            Timer timer = program.getBean(MeterRegistry.class).get("raftlock.acquire").timer();
            assertThat(timer.count()).isEqualTo(1);
            assertThat(timer.getId().getTag("raftlock.outcome")).isEqualTo("acquired");
            assertThat(timer.getId().getTag("raftlock.lock")).isNull();
        }
    }

    @Test
    @Tag("slow")
    void aClusterThatDoesNotAnswerIsDownAndTheProgramIsNot() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ConfigurableApplicationContext program =
                        start("127.0.0.1:" + silent.getLocalPort())) {
            assertThat(health(program, "")).contains("\"status\":\"DOWN\"");
            assertThat(health(program, "/raftLock")).contains("the cluster has not answered");
            assertThat(health(program, "/liveness")).contains("\"status\":\"UP\"");
            assertThat(health(program, "/readiness")).contains("\"status\":\"UP\"");
        }
    }
}
