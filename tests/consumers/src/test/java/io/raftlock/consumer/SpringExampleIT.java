package io.raftlock.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.AdminPage;
import io.raftlock.harness.cluster.LeastRightsCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.ServerProcess;
import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The Spring Boot example, as a user who may only acquire one prefix. The test is not in the
 * example, because that depends only on published artifacts.
 */
@Tag("long")
class SpringExampleIT {
    private static final Duration BOUND = Duration.ofMinutes(3);

    private final int port = new LoopbackPorts().next();

    @Test
    void nothingIsDenied(@TempDir Path folder) throws Exception {
        try (LeastRightsCluster cluster =
                new LeastRightsCluster(folder.resolve("nodes"), "accounts/")) {
            cluster.start();
            try (ServerProcess service = service(cluster, folder)) {
                service.start();
                Await.until(
                        "the service is healthy", BOUND, () -> isHealthy() || !service.isRunning());
                assertThat(service.isRunning()).as(service::log).isTrue();

                assertThat(deposit(100)).isEqualTo("100");
                Await.until(
                        "the job has run",
                        BOUND,
                        () ->
                                service.log().contains("pays the interest")
                                        || service.log().contains("may not acquire"));

                service.terminate();
                assertThat(service.awaitExit(BOUND)).isEqualTo(128 + 15);
                assertThat(service.log()).doesNotContain(cluster.secret());
            }
            assertThat(cluster.denials()).isEmpty();
        }
    }

    private ServerProcess service(LeastRightsCluster cluster, Path folder) {
        ServerProcess service =
                new ServerProcess(
                        "the example",
                        List.of(
                                Programs.ofJdk("java"),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-jar",
                                SourceTree.file("examples/spring-boot/target/accounts-1.0.jar")
                                        .toString(),
                                "--server.address=127.0.0.1",
                                "--server.port=" + port,
                                "--spring.datasource.url=jdbc:h2:mem:accounts",
                                "--interest.cron=* * * * * *",
                                "--raft-lock.endpoints=" + cluster.endpoints(),
                                "--raft-lock.tls.authority=" + cluster.authority(),
                                "--raft-lock.credentials.user=" + LeastRightsCluster.USER),
                        folder.resolve("service.log"));
        service.environment().put("RAFTLOCK_CREDENTIALS_SECRET", cluster.secret());
        return service;
    }

    private boolean isHealthy() {
        return AdminPage.read("127.0.0.1:" + port, "/actuator/health").isPresent();
    }

    /** Returns the body of the response. */
    private String deposit(long amount) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + port + "/accounts/7/deposits"))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(Long.toString(amount)))
                        .timeout(BOUND)
                        .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
