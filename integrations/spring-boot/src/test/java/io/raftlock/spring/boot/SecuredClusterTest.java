package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.client.LockException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.TlsCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.tls.Identity;
import io.raftlock.tls.PemFile;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import java.io.ByteArrayOutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** A program whose cluster has TLS and users. */
class SecuredClusterTest {
    private static final TlsCluster CLUSTER = new TlsCluster(Path.of("target", "secured"));
    private static String secret;

    private final ApplicationContextRunner withoutTls =
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class))
                    .withPropertyValues("raft-lock.endpoints=" + CLUSTER.endpoints()[0]);
    private final ApplicationContextRunner runner =
            withoutTls.withPropertyValues("raft-lock.tls.authority=" + CLUSTER.file("ca.pem"));

    @BeforeAll
    static void start() {
        CLUSTER.start();
        secret = CLUSTER.command("users", "add", "billing", "--admin");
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

    private static void assertIsTheUserOfTheCertificate(ApplicationContextRunner application) {
        application.run(
                context ->
                        assertThatThrownBy(() -> work(context))
                                .hasMessageContaining("\"client\" may not acquire"));
    }

    private ApplicationContextRunner withPemFilesIn(String location) {
        return runner.withPropertyValues(
                "raft-lock.tls.authority=" + location + "ca.pem",
                "raft-lock.tls.certificate=" + location + "client.pem",
                "raft-lock.tls.key=" + location + "client.key");
    }

    @Test
    void certificatesCanBeInAJar(@TempDir Path folder) throws Exception {
        Path jar = folder.resolve("application.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            for (String name : List.of("ca.pem", "client.pem", "client.key")) {
                out.putNextEntry(new JarEntry("tls/" + name));
                Files.copy(CLUSTER.file(name), out);
            }
            out.putNextEntry(new JarEntry("tls/client.p12"));
            out.write(store("changeit".toCharArray()));
        }
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {jar.toUri().toURL()}, getClass().getClassLoader())) {
            ApplicationContextRunner withPem =
                    withPemFilesIn("classpath:tls/").withClassLoader(loader);
            assertIsTheUserOfTheCertificate(withPem);
            assertIsTheUserOfTheCertificate(
                    withPem.withPropertyValues("raft-lock.tls.key=" + CLUSTER.file("client.key")));
            assertStartFails(
                    withPem.withPropertyValues("raft-lock.tls.authority=classpath:tls/client.key"),
                    "raft-lock.tls: classpath:tls/client.key cannot be used");

            ApplicationContextRunner withStore =
                    withoutTls
                            .withClassLoader(loader)
                            .withPropertyValues("raft-lock.tls.store=classpath:/tls/client.p12");
            assertIsTheUserOfTheCertificate(
                    withStore.withPropertyValues("raft-lock.tls.store-password=changeit"));
            assertStartFails(withStore, "raft-lock.tls: classpath:/tls/client.p12 cannot be used");
        }
    }

    private static byte[] store(char[] password) throws Exception {
        Identity client = Identity.read(CLUSTER.file("client.pem"), CLUSTER.file("client.key"));
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "key", client.key(), password, client.chain().toArray(Certificate[]::new));
        store.setCertificateEntry("ca", new PemFile(CLUSTER.file("ca.pem")).certificates().get(0));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        store.store(bytes, password);
        return bytes.toByteArray();
    }

    private static void assertStartFails(ApplicationContextRunner application, String message) {
        application.run(context -> assertThat(context).getFailure().hasMessageContaining(message));
    }

    @Test
    void aFileLocationIsReloaded(@TempDir Path folder) throws Exception {
        Path authority = Files.copy(CLUSTER.file("client.pem"), folder.resolve("the ca.pem"));
        withPemFilesIn("file:" + CLUSTER.file("ca.pem").getParent() + "/")
                .withPropertyValues("raft-lock.tls.authority=" + authority.toUri())
                .run(
                        context -> {
                            RaftLockClient client = context.getBean(RaftLockClient.class);
                            assertThat(isServed(client)).isFalse();
                            Files.write(authority, Files.readAllBytes(CLUSTER.file("ca.pem")));
                            Await.until(
                                    "the node is trusted",
                                    Duration.ofMinutes(2),
                                    () -> isServed(client));
                        });
    }

    @Test
    void aServerNameReplacesTheHostOfTheEndpoint() {
        // The node's certificate has only its IP address.
        String[] byAnotherName = {
            "raft-lock.endpoints=" + CLUSTER.endpoints()[0].replace("127.0.0.1", "localhost"),
            "raft-lock.tls.server-name=127.0.0.1",
            "raft-lock.credentials.user=billing",
            "raft-lock.credentials.secret=" + secret
        };
        for (ApplicationContextRunner application :
                List.of(
                        runner,
                        withBundle().withPropertyValues(pem("truststore.certificate", "ca.pem")))) {
            application
                    .withPropertyValues(byAnotherName)
                    .run(
                            context -> {
                                RaftLockClient client = context.getBean(RaftLockClient.class);
                                assertThat(client.ping(Duration.ofMinutes(1))).isPositive();
                            });
            application
                    .withPropertyValues("raft-lock.tls.server-name=another.example")
                    .run(
                            context -> {
                                RaftLockClient client = context.getBean(RaftLockClient.class);
                                Await.until(
                                        "the certificate is rejected",
                                        Duration.ofMinutes(2),
                                        () ->
                                                pingFailure(client)
                                                        .contains("not for another.example"));
                            });
        }
    }

    private static String pingFailure(RaftLockClient client) {
        return catchThrowable(() -> client.ping(Duration.ofSeconds(1))).getMessage();
    }

    @Test
    void aBlankCertificateFileDoesNotTurnTlsOff() {
        runner.withPropertyValues(TestNode.property(), "raft-lock.tls.authority=")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("is empty"));
    }

    @Test
    void blankCredentialsCountAsUnset() {
        runner.withPropertyValues(
                        TestNode.property(),
                        "raft-lock.tls.enabled=false",
                        "raft-lock.tls.authority=",
                        "raft-lock.credentials.user=",
                        "raft-lock.credentials.secret=")
                .run(context -> assertThat(work(context)).isTrue());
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
