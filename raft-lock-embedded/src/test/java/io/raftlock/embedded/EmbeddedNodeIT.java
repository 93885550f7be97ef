package io.raftlock.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TokenStatus;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.Programs;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

class EmbeddedNodeIT {
    @TempDir Path folder;

    @Test
    void aTemporaryNodeGrantsLocksAndKeepsNoProgramAlive() {
        try (EmbeddedNode node = EmbeddedNode.builder().temporary().start();
                RaftLockClient client =
                        RaftLockClient.builder().endpoints(node.endpoints()).build();
                LockGrant grant = client.lock("a").acquire()) {
            assertThat(grant.isHeld()).isTrue();
            assertThat(node.isServing()).isTrue();
            assertThat(node.status()).isEqualTo("n1 leads in term 2");
        }
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !thread.isDaemon())
                .noneMatch(EmbeddedNodeIT::isOfNode);
    }

    @Test
    void aNodeServesTheHttpApiAndKnowsItsVersion() throws IOException {
        LoopbackPorts ports = new LoopbackPorts();
        String address = "127.0.0.1:" + ports.next();
        String admin = "127.0.0.1:" + ports.next();
        try (EmbeddedNode node =
                EmbeddedNode.builder()
                        .temporary()
                        .option("api-address", address)
                        .option("admin-address", admin)
                        .start()) {
            Await.until("it serves", ThreeNodes.LONG, node::isServing);

            try (InputStream body =
                    URI.create("http://" + address + "/v1/locks").toURL().openStream()) {
                assertThat(body).asString(StandardCharsets.UTF_8).contains("\"locks\"");
            }
            try (InputStream body =
                    URI.create("http://" + admin + "/metrics").toURL().openStream()) {
                assertThat(body)
                        .asString(StandardCharsets.UTF_8)
                        .containsPattern("version=\"\\d+\\.");
            }
        }
    }

    private static boolean isOfNode(Thread thread) {
        return thread.getContextClassLoader() instanceof NodeClassLoader;
    }

    @Test
    void itLogsWhereTheProgramDoesAndLeavesOutTheStepsOfTheEngine() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        Level before = root.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        root.setLevel(Level.INFO);
        root.addAppender(log);
        log.start();
        try (EmbeddedNode node = EmbeddedNode.builder().temporary().start()) {
            Await.until("it serves", ThreeNodes.LONG, node::isServing);
        } finally {
            root.detachAppender(log);
            root.setLevel(before);
        }
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .contains("node n1 has stopped");
        assertThat(log.list)
                .extracting(ILoggingEvent::getLoggerName)
                .allMatch(name -> name.startsWith("io.raftlock."));
    }

    @Test
    void aBlockedAppenderOfTheApplicationDoesNotStopTheNode() {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        ListAppender<ILoggingEvent> log =
                new ListAppender<>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        unblocked.join();
                        super.append(event);
                    }
                };
        Logger events = (Logger) LoggerFactory.getLogger("io.raftlock.server.NodeEvents");
        events.setLevel(Level.INFO);
        events.addAppender(log);
        log.start();
        try (EmbeddedNode node = EmbeddedNode.builder().temporary().start();
                RaftLockClient client =
                        RaftLockClient.builder().endpoints(node.endpoints()).build()) {
            assertThat(client.lock("a").tryAcquire(ThreeNodes.LONG)).isPresent();
            unblocked.complete(null);
            Await.until("the lines are written", ThreeNodes.LONG, () -> !log.list.isEmpty());
        } finally {
            unblocked.complete(null);
            events.detachAppender(log);
            events.setLevel(null);
        }
    }

    @Test
    void aLockSurvivesTheRestartOfEachNodeUnderLoad() throws Exception {
        try (ThreeNodes nodes = new ThreeNodes(folder)) {
            nodes.startAll();
            try (RaftLockClient client = nodes.newClient();
                    LockGrant kept = client.lock("kept").acquire();
                    Load load = new Load(client)) {
                load.await();
                for (int i = 0; i < ThreeNodes.COUNT; i++) {
                    nodes.node(i).close();
                    assertThat(nodes.node(i).status()).isEqualTo("n" + i + " has stopped");
                    load.await();
                    nodes.start(i);
                    nodes.awaitServing(i);
                    load.await();
                }
                assertThat(kept.isHeld()).isTrue();
                assertThat(client.validate("kept", kept.token())).isEqualTo(TokenStatus.CURRENT);
            }
            assertThat(nodes.failures).isEmpty();
        }
    }

    @Test
    void aNodeWhoseDiskIsFullEndsAndTheProcessAndTheOtherNodesGoOn() throws Exception {
        ThreeNodes nodes = new ThreeNodes(folder);
        Path small = Files.createDirectory(nodes.directory(1));
        assumeTrue(isMounted(small), "needs the right to mount a small disk");
        try (nodes) {
            nodes.startAll();
            try (RaftLockClient client = nodes.newClient();
                    LockGrant kept = client.lock("kept").acquire();
                    Load load = new Load(client)) {
                nodes.awaitServing(1);
                Path filling = fill(small);

                EmbeddedNodeException failure =
                        nodes.failures.poll(ThreeNodes.LONG.toSeconds(), TimeUnit.SECONDS);
                assertThat(failure).hasMessageContaining(small.toString());
                assertThat(nodes.node(1).isServing()).isFalse();
                assertThat(nodes.node(1).status())
                        .isEqualTo(
                                "n1 has failed: " + Objects.requireNonNull(failure).getMessage());
                load.await();

                Files.delete(filling);
                nodes.start(1);
                nodes.awaitServing(1);
                load.await();
                assertThat(kept.isHeld()).isTrue();
            }
            assertThat(nodes.failures).isEmpty();
        } finally {
            Programs.check(List.of("umount", small.toString()));
        }
    }

    private static boolean isMounted(Path small) {
        return Programs.attempt(
                                List.of(
                                        "mount",
                                        "-t",
                                        "tmpfs",
                                        "-o",
                                        "size=60m",
                                        "tmpfs",
                                        small.toString()))
                        .exitCode()
                == 0;
    }

    private static Path fill(Path disk) throws IOException {
        Path file = disk.resolve("filling");
        byte[] zeros = new byte[1 << 12];
        try (OutputStream out = Files.newOutputStream(file)) {
            while (true) {
                out.write(zeros);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space left");
            return file;
        }
    }

    @Test
    void aNodeWithADamagedLogDoesNotStartAndTheOthersGoOn() throws Exception {
        try (ThreeNodes nodes = new ThreeNodes(folder)) {
            nodes.startAll();
            try (RaftLockClient client = nodes.newClient();
                    Load load = new Load(client)) {
                load.await();
                nodes.awaitServing(2);
                nodes.node(2).close();
                damage(nodes.directory(2).resolve("log"));
                assertThatThrownBy(() -> nodes.start(2))
                        .isInstanceOf(EmbeddedNodeException.class)
                        .hasMessageContaining(nodes.directory(2).toString())
                        .hasMessageContaining("damaged");
                load.await();
            }
        }
    }

    private static void damage(Path log) throws IOException {
        try (Stream<Path> files = Files.list(log)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".log")).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                for (int at = 1_000; at < 2_000; at++) {
                    bytes[at] ^= 1;
                }
                Files.write(file, bytes);
            }
        }
    }

    @Test
    void aWrongSettingIsNamedInOneSentence() {
        EmbeddedNode.Builder builder =
                EmbeddedNode.builder()
                        .nodeId("n1")
                        .member("n1", "127.0.0.1:7101", "127.0.0.1")
                        .dataDirectory(folder);
        assertThatThrownBy(builder::start)
                .isInstanceOf(EmbeddedNodeException.class)
                .hasMessage(
                        "members[0].client: found \"127.0.0.1\", expected host:port such as"
                                + " 127.0.0.1:7101");
        assertThatThrownBy(
                        EmbeddedNode.builder().temporary().option("session.min-tll", "1s")::start)
                .isInstanceOf(EmbeddedNodeException.class)
                .hasCauseInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("session.min-tll: unknown key, expected one of admin-");
        assertThatThrownBy(
                        () -> builder.option("admin-secret", System.getenv("RAFT_LOCK_TEST_UNSET")))
                .hasMessage("the value of the option admin-secret is null");
    }
}
