package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.AdminPage;
import io.raftlock.harness.cluster.LeastRightsCluster;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** An application whose user may only acquire one prefix, from its startup to its shutdown. */
class LeastRightsTest {

    @Configuration
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Orders orders() {
            return new Orders();
        }
    }

    static class Orders {
        @Locked("orders/#{#id}")
        public boolean exclusive(long id, BooleanSupplier work) {
            return work.getAsBoolean();
        }

        @Locked(name = "orders/catalog", mode = Locked.Mode.READ)
        public boolean shared(BooleanSupplier work) {
            return work.getAsBoolean();
        }

        @Locked(name = "orders/exports", permits = "2")
        public boolean limited(BooleanSupplier work) {
            return work.getAsBoolean();
        }

        @Locked(names = {"orders/from", "orders/to"})
        public boolean both(BooleanSupplier work) {
            return work.getAsBoolean();
        }

        @Locked(name = "orders/nightly", skipIfTaken = true, minHold = "1h")
        public void nightly(Runnable work) {
            work.run();
        }
    }

    @Test
    void nothingIsDenied(@TempDir Path folder) {
        try (LeastRightsCluster cluster = new LeastRightsCluster(folder, "orders/")) {
            cluster.start();
            try (ConfigurableApplicationContext application = start(cluster)) {
                awaitHealth(application, "NONE");

                Orders orders = application.getBean(Orders.class);
                assertThat(orders.exclusive(7, () -> cluster.isHeld("orders/7"))).isTrue();
                assertThat(orders.shared(() -> cluster.isHeld("orders/catalog"))).isTrue();
                assertThat(orders.limited(() -> cluster.isHeld("orders/exports"))).isTrue();
                assertThat(orders.both(() -> cluster.isHeld("orders/to"))).isTrue();
                AtomicInteger runs = new AtomicInteger();
                orders.nightly(runs::incrementAndGet);
                orders.nightly(runs::incrementAndGet);
                assertThat(runs).hasValue(1);

                application.getBean(RaftLockClient.class).lock("orders/forgotten").lock();
                awaitHealth(application, "ACTIVE");
            }
            assertThat(cluster.isHeld("orders/forgotten")).isFalse();
            assertThat(cluster.denials()).isEmpty();
        }
    }

    private static ConfigurableApplicationContext start(LeastRightsCluster cluster) {
        return new SpringApplicationBuilder(Application.class)
                .run(
                        "--server.port=0",
                        "--management.endpoint.health.show-details=always",
                        "--spring.lifecycle.timeout-per-shutdown-phase=1s",
                        "--raft-lock.session-ttl=1m",
                        "--raft-lock.endpoints=" + cluster.endpoints(),
                        "--raft-lock.tls.authority=" + cluster.authority(),
                        "--raft-lock.credentials.user=" + LeastRightsCluster.USER,
                        "--raft-lock.credentials.secret=" + cluster.secret());
    }

    /** The health check has a short timeout, which the first handshake may exceed. */
    private static void awaitHealth(ConfigurableApplicationContext application, String session) {
        String port = application.getEnvironment().getRequiredProperty("local.server.port");
        // The status of the response is 200 only while the health is UP.
        String health =
                Await.value(
                        "the health is UP",
                        Duration.ofMinutes(1),
                        () -> AdminPage.read("127.0.0.1:" + port, "/actuator/health/raftLock"));
        assertThat(health).contains("\"status\":\"UP\"", "\"session\":\"" + session);
    }
}
