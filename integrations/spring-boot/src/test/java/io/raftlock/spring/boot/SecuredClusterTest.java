package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.TlsCluster;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import java.nio.file.Path;
import java.time.Duration;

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

    private static ApplicationContextRunner withBundle() {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(
                                RaftLockAutoConfiguration.class, SslAutoConfiguration.class))
                .withPropertyValues(
                        "raft-lock.endpoints=" + CLUSTER.endpoints()[0],
                        "raft-lock.tls.bundle=locks");
    }

    private static String pem(String setting, String file) {
        return "spring.ssl.bundle.pem.locks.%s=%s".formatted(setting, CLUSTER.file(file).toUri());
    }

    @Test
    void aBundleProvidesTheAuthorityAndTheCertificate() {
        withBundle()
                .withPropertyValues(
                        pem("truststore.certificate", "ca.pem"),
                        pem("keystore.certificate", "client.pem"),
                        pem("keystore.private-key", "client.key"))
                .run(
                        context ->
                                assertThatThrownBy(() -> work(context))
                                        .hasMessageContaining("\"client\" may not acquire"));
    }

    @Test
    void theClientFollowsAReloadOfItsBundle() {
        withBundle()
                .withPropertyValues(
                        pem("truststore.certificate", "client.pem"),
                        "raft-lock.credentials.user=billing",
                        "raft-lock.credentials.secret=" + secret)
                .run(
                        context -> {
                            RaftLockClient client = context.getBean(RaftLockClient.class);
                            assertThat(isServed(client)).isFalse();

                            PemSslStoreDetails authority =
                                    PemSslStoreDetails.forCertificate(
                                            CLUSTER.file("ca.pem").toUri().toString());
                            context.getBean(SslBundleRegistry.class)
                                    .updateBundle(
                                            "locks",
                                            SslBundle.of(new PemSslStoreBundle(null, authority)));
                            Await.until(
                                    "the node is trusted",
                                    Duration.ofMinutes(2),
                                    () -> isServed(client));
                            assertThat(work(context)).isTrue();
                        });
    }

    private static boolean isServed(RaftLockClient client) {
        try {
            Duration unused = client.ping(Duration.ofSeconds(1));
            return true;
        } catch (LockException unserved) {
            return false;
        }
    }

    @Test
    void aMissingOrUnusableBundleFailsTheStart() {
        withBundle()
                .run(
                        context ->
                                assertThat(context)
                                        .getFailure()
                                        .hasMessageContaining(
                                                "SSL bundle \"locks\", which does not exist"));
        withBundle()
                .withPropertyValues(
                        "spring.ssl.bundle.jks.locks.truststore.location="
                                + CLUSTER.file("ca.pem").toUri())
                .run(
                        context ->
                                assertThat(context)
                                        .getFailure()
                                        .hasMessageContaining(
                                                "SSL bundle \"locks\" cannot be used"));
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
