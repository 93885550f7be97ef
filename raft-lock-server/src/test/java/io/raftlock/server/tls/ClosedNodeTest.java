package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlock.client.LockGrant;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Programs;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.Patience;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.startup.Preflight;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * Nodes that listen on all interfaces. Each scenario runs in a network namespace of its own, where
 * nobody else can reach them.
 */
class ClosedNodeTest {
    private static final String NO_USERS = "has none yet";
    private static final List<String> IN_NAMESPACE =
            List.of(
                    "unshare",
                    "--map-root-user",
                    "--net",
                    "sh",
                    "-c",
                    "PATH=$PATH:/usr/sbin:/sbin; ip link set lo up && exec \"$@\"",
                    "sh");

    @Test
    void noPortServesAnybodyBeforeTheFirstUser(TestInfo test) {
        runInNamespace(test);
    }

    @Test
    void aClosedFollowerLetsNobodyThroughToAnOpenLeader(TestInfo test) {
        runInNamespace(test);
    }

    @Test
    void aNodeRefusesToLockOutTheClientsOfAnOpenCluster(TestInfo test) {
        runInNamespace(test);
    }

    private static void runInNamespace(TestInfo test) {
        assumeTrue(
                Programs.attempt(IN_NAMESPACE).exitCode() == 0,
                "needs unshare, ip and user namespaces");
        List<String> command = new ArrayList<>(IN_NAMESPACE);
        command.addAll(
                Programs.java(
                        Programs.SMALL_JVM,
                        Scenarios.class.getName(),
                        List.of(test.getTestMethod().orElseThrow().getName())));
        Programs.Result result = Programs.run(Patience.LONG.multipliedBy(3), command, "", Map.of());
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    /** The scenarios, under the names of their tests. */
    static final class Scenarios {
        private Scenarios() {}

        public static void main(String[] args) {
            try {
                Scenarios.class.getDeclaredMethod(args[0]).invoke(null);
                System.exit(0);
            } catch (ReflectiveOperationException failure) {
                failure.printStackTrace();
                System.exit(1);
            }
        }

        static void noPortServesAnybodyBeforeTheFirstUser() throws Exception {
            try (LocalNodes nodes = start(3, List.of(0, 1, 2))) {
                for (int node = 0; node < 3; node++) {
                    assertRefusesAll(nodes, node);
                }

                nodes.change(new UserChange.Add("anyone", ""));
                try (RaftLockClient client = client(nodes, nodes.leader())) {
                    assertThat(client.lock("a").tryAcquire(Patience.LONG).map(LockGrant::token))
                            .isPresent();
                }
            }
        }

        static void aClosedFollowerLetsNobodyThroughToAnOpenLeader() throws Exception {
            try (LocalNodes nodes = start(3, List.of(2))) {
                if (nodes.leader() == 2) {
                    nodes.restart(2);
                }
                assertRefusesAll(nodes, 2);
                try (RawCaller caller = call(nodes, nodes.port(nodes.leader(), Port.API))) {
                    assertThat(caller.openApiSession()).isNotEmpty();
                }
            }
        }

        static void aNodeRefusesToLockOutTheClientsOfAnOpenCluster() throws Exception {
            // Every cluster without users was open in format 8, whether or not it has sessions now.

            try (LocalNodes nodes = start(1, List.of(0), "insecure: true", "hold-format: 8")) {
                Await.until("the node objects", Patience.LONG, () -> !passesCheck(nodes, false));
            }
            try (LocalNodes nodes = start(1, List.of(0), "insecure: true");
                    RaftLockClient client = client(nodes, 0)) {
                LockGrant held = client.lock("a").acquire();
                AtomicBoolean isBusy = new AtomicBoolean(true);
                CompletableFuture<Void> load =
                        CompletableFuture.runAsync(
                                () -> {
                                    while (isBusy.get()) {
                                        client.lock("b").run(() -> {});
                                    }
                                });
                for (int attempt = 0; attempt < 5; attempt++) {
                    assertThat(passesCheck(nodes, false)).isFalse();
                }
                isBusy.set(false);
                load.join();
                assertThatThrownBy(() -> nodes.restart(0))
                        .hasStackTraceContaining("would be locked out");

                assertThat(passesCheck(nodes, true)).isTrue();
                nodes.cluster().heal();
                nodes.change(new UserChange.Add("anyone", ""));
                nodes.addUser("ops");
                assertThat(passesCheck(nodes, false)).isTrue();
                nodes.restart(0);
                held.close();
            }
        }

        /** Sets the key "insecure" in the first node's file, and checks it as before a restart. */
        private static boolean passesCheck(LocalNodes nodes, boolean isInsecure) {
            try {
                Files.writeString(
                        nodes.config(0),
                        Files.readString(nodes.config(0))
                                .replaceAll("insecure: \\w+", "insecure: " + isInsecure));
                Preflight.checkForRestart(ConfigLoader.of(nodes.config(0)).node());
                return true;
            } catch (Exception refused) {
                assertThat(refused)
                        .hasMessageContainingAll("would be locked out", "insecure: true");
                return false;
            }
        }

        private static LocalNodes start(int size, List<Integer> reachable, String... settings)
                throws Exception {
            return new LocalNodes(
                    files -> files.write("node", files.node(TrialFiles.TOMORROW)),
                    "mode: required",
                    builder -> {
                        builder.nodes(size).withRedisPort().settings(settings);
                        IntStream.range(0, size)
                                .filter(reachable::contains)
                                .forEach(
                                        node ->
                                                builder.behindProxy(
                                                        node,
                                                        "0.0.0.0:740" + node,
                                                        "127.0.0.1:740" + node));
                    });
        }

        private static RaftLockClient client(LocalNodes nodes, int node) {
            return nodes.client("billing")
                    .endpoints("127.0.0.1:" + nodes.port(node, Port.CLIENT))
                    .build();
        }

        private static RawCaller call(LocalNodes nodes, int port) throws Exception {
            return RawCaller.to(port).secured(nodes.files().context(null), RawCaller.HOST);
        }

        private static void assertRefusesAll(LocalNodes nodes, int node) throws Exception {
            if (nodes.leads(node)) {
                try (RaftLockClient client = client(nodes, node)) {
                    assertThatThrownBy(() -> client.lock("a").acquire())
                            .isInstanceOf(LockRefusedException.class)
                            .hasMessageContaining(NO_USERS);
                }
            }
            try (RawCaller caller = call(nodes, nodes.port(node, Port.CLIENT))) {
                caller.ask(RawCaller.HELLO);
                Await.until(
                        "the node has a way to the leader", Patience.LONG, () -> relays(caller));
                assertThat(caller.ask(new Request.Describe(new LockName("a"))).toString())
                        .contains("DENIED", NO_USERS);
            }
            try (RawCaller caller = call(nodes, nodes.port(node, Port.API))) {
                assertThat(
                                caller.send(
                                                RawCaller.http(
                                                        "POST /v1/open-session",
                                                        "{\"ttlMillis\":60000}"))
                                        .readHttp())
                        .startsWith("HTTP/1.1 401")
                        .contains(NO_USERS);
            }
            try (RawCaller caller = call(nodes, nodes.cluster().redisPort(node))) {
                caller.send("SET a me NX PX 60000\r\n".getBytes(UTF_8));
                assertThat(
                                new BufferedReader(
                                                new InputStreamReader(
                                                        caller.socket().getInputStream(), UTF_8))
                                        .readLine())
                        .startsWith("-NOAUTH");
            }
        }

        private static boolean relays(RawCaller caller) {
            try {
                Response.Route route = (Response.Route) caller.ask(new Request.StandBy());
                return route.leads()
                        || (route.relays()
                                && !(caller.ask(new Request.Relay(route.term(), 1))
                                        instanceof Response.NotLeader));
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    }
}
