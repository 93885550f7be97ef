package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.TlsCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import java.nio.file.Path;

/** A program whose cluster has TLS and users. */
class SecuredClusterTest {
    private static final TlsCluster CLUSTER = new TlsCluster(Path.of("target", "secured"));
    private static String secret;

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class))
                    .withPropertyValues(
                            "raft-lock.endpoints=" + CLUSTER.endpoints()[0],
                            "raft-lock.tls.authority=" + CLUSTER.file("ca.pem"));

    @BeforeAll
    static void start() {
        CLUSTER.start();
        secret = CLUSTER.command("users", "add", "billing");
        CLUSTER.command("users", "add", "client", "--certificate");
    }

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    private static boolean work(ApplicationContext context) throws Exception {
        return context.getBean(RaftLockClient.class).lock("orders/1").call(() -> true);
    }

    @Test
    void aUserWithItsSecretIsServed() {
        runner.withPropertyValues(
                        "raft-lock.credentials.user=billing",
                        "raft-lock.credentials.secret=" + secret,
                        "raft-lock.tls.store-password=" + secret)
                .run(
                        context -> {
                            assertThat(work(context)).isTrue();
                            assertThat(context.getBean(RaftLockProperties.class).toString())
                                    .doesNotContain(secret);
                        });
    }

    @Test
    void aCertificateNamesTheUser() {
        runner.withPropertyValues(
                        "raft-lock.tls.certificate=" + CLUSTER.file("client.pem"),
                        "raft-lock.tls.key=" + CLUSTER.file("client.key"))
                .run(
                        context ->
                                assertThatThrownBy(() -> work(context))
                                        .hasMessageContaining("\"client\" may not acquire"));
    }

    @Test
    void aProgramWithoutCredentialsIsRefused() {
        runner.run(
                context ->
                        assertThatThrownBy(() -> work(context))
                                .hasMessageContaining("give the client credentials"));
    }

    @Test
    void aProfileCanTurnTlsOff() {
        runner.withPropertyValues(TestNode.property(), "raft-lock.tls.enabled=false")
                .run(context -> assertThat(work(context)).isTrue());
    }
}
