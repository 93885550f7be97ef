package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.ClusterStatus;
import io.raftlock.harness.cluster.NodeSpec;
import io.raftlock.harness.cluster.NodeYaml;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.ServerProcess;
import io.raftlock.harness.host.SourceTree;
import io.raftlock.server.Nginx;
import io.raftlock.server.Patience;
import io.raftlock.server.TestNodes;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The classes of the Python and Node examples, with nodes that are frozen or killed, and behind
 * nginx. The property {@code http.holdSeconds} sets how long the holders there keep the lock.
 */
class ExamplesFailoverTest {
    private static final Duration HOLD = Duration.ofSeconds(Long.getLong("http.holdSeconds", 6));
    private static final Path EXAMPLES = SourceTree.file("examples/http");
    private static final Pattern TOKEN = Pattern.compile("token (\\d+)\n");

    /** Both take the URLs, a name, a TTL in seconds, and whether to hold on until a loss. */
    private static final String PYTHON =
            """
            import sys, threading
            from lock import RaftLock
            urls, name, ttl, holds_on = sys.argv[1:]
            lost = threading.Event()
            with RaftLock(urls.split(","), name, ttl=int(ttl), on_lost=lost.set) as lock:
                print("token", lock.token, flush=True)
                if holds_on == "true" and lost.wait():
                    print("told of the loss", flush=True)
            """;

    private static final String NODE =
            """
            import { once } from "node:events";
            import { RaftLock } from "%s";
            const [urls, name, ttl, holdsOn] = process.argv.slice(1);
            await new RaftLock(urls.split(","), name, { ttlMillis: 1000 * ttl }).run(async (lock) => {
              console.log(`token ${lock.token}`);
              if (holdsOn === "true") {
                await once(lock.signal, "abort");
                console.log("told of the loss");
              }
            });
            """
                    .formatted(EXAMPLES.resolve("lock.mjs").toUri());

    private static final LoopbackPorts PORTS = new LoopbackPorts();
    private static final List<Node> NODES = new ArrayList<>();

    private record Node(NodeSpec spec, String api, ServerProcess process) {
        Http http() {
            return Http.at("http://" + api);
        }
    }

    @TempDir private Path folder;
    private final List<ServerProcess> callers = new ArrayList<>();
    private Node leader;
    private List<Node> followers;

    @BeforeAll
    static void layOut(@TempDir Path data) throws IOException {
        String probe = "python3 --version && node -e fetch";
        assumeTrue(Programs.attempt(List.of("sh", "-c", probe)).exitCode() == 0, "needs: " + probe);
        List<NodeSpec> specs =
                IntStream.rangeClosed(1, 3)
                        .mapToObj(id -> NodeSpec.on(PORTS, "n" + id, data.resolve("n" + id)))
                        .toList();
        for (NodeSpec spec : specs) {
            String api = "127.0.0.1:" + PORTS.next();
            Files.createDirectories(spec.folder());
            Files.writeString(
                    spec.configFile(), NodeYaml.of(spec, specs, List.of("api-address: " + api)));
            List<String> command =
                    Programs.java(
                            List.of("-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                            TestNodes.class.getName(),
                            List.of(spec.configFile().toString()));
            NODES.add(new Node(spec, api, new ServerProcess(spec.id(), command, spec.logFile())));
        }
    }

    @BeforeEach
    void startNodes() {
        NODES.stream()
                .map(Node::process)
                .filter(node -> !node.isRunning())
                .forEach(ServerProcess::start);
        Await.until(
                "all nodes know the leader",
                Patience.LONG,
                () ->
                        ClusterStatus.of(List.of(endpoints())).hasOneLeader()
                                && NODES.stream().allMatch(ExamplesFailoverTest::servesHttp));
        leader = findLeader();
        followers = NODES.stream().filter(node -> !node.equals(leader)).toList();
    }

    private static boolean servesHttp(Node node) {
        try {
            return node.http().get("lock", "name", "any").status() == 200;
        } catch (CompletionException notYet) {
            return false;
        }
    }

    private static Node findLeader() {
        return Await.value(
                "a node leads",
                Patience.LONG,
                () -> {
                    String id = NODES.get(0).http().get("cluster").text("/leader");
                    return NODES.stream().filter(node -> node.spec().id().equals(id)).findFirst();
                });
    }

    private static String[] endpoints() {
        return NODES.stream().map(node -> node.spec().clientAddress()).toArray(String[]::new);
    }

    @AfterEach
    void endCallers() {
        callers.forEach(ServerProcess::close);
    }

    @AfterAll
    static void stopNodes() {
        NODES.forEach(node -> node.process().close());
    }

    private ServerProcess start(
            List<String> program, String urls, String name, int ttl, boolean holdsOn) {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(urls, name, Integer.toString(ttl), Boolean.toString(holdsOn)));
        ServerProcess caller =
                new ServerProcess(program.get(0), command, folder.resolve(callers.size() + ".log"));
        caller.environment().put("PYTHONPATH", EXAMPLES.toString());
        caller.environment().put("no_proxy", "127.0.0.1");
        callers.add(caller);
        caller.start();
        return caller;
    }

    private static List<String> python() {
        return List.of("python3", "-B", "-c", PYTHON);
    }

    private static List<String> node() {
        return List.of("node", "--input-type=module", "-e", NODE);
    }

    private static String urls(Node... nodes) {
        return String.join(",", List.of(nodes).stream().map(node -> node.http().url()).toList());
    }

    private static long awaitToken(ServerProcess caller) {
        Await.until(
                "the caller is granted",
                Patience.LONG,
                () -> !caller.isRunning() || TOKEN.matcher(caller.log()).find());
        Optional<String> token =
                TOKEN.matcher(caller.log()).results().map(found -> found.group(1)).findFirst();
        return Long.parseLong(token.orElseThrow(() -> new AssertionError(caller.log())));
    }

    private void awaitWaiters(String name, int count) {
        Await.until(
                count + " wait",
                Patience.LONG,
                () -> followers.get(1).http().waiters(name) == count);
    }

    private static RaftLockClient javaClient() {
        return RaftLockClient.builder()
                .endpoints(endpoints())
                .sessionTtl(Duration.ofSeconds(60))
                .build();
    }

    /** Takes the lock on a thread of its own, and returns the token after the release. */
    private static CompletableFuture<Long> hold(RaftLockClient client, String name, Duration time) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (LockGrant grant = client.lock(name).acquire()) {
                        Thread.sleep(time.toMillis());
                        return grant.token().value();
                    } catch (InterruptedException interrupted) {
                        throw new AssertionError(interrupted);
                    }
                },
                task -> new Thread(task).start());
    }

    @Test
    void behindNginxTheThirdInLineIsGrantedThirdThoughTheLeaderIsKilled() throws Exception {
        String name = "batch";
        try (Nginx nginx =
                        Nginx.balancing(
                                folder, PORTS.next(), NODES.stream().map(Node::api).toList());
                RaftLockClient client = javaClient()) {
            LockGrant first = client.lock(name).acquire();
            long releaseNanos = System.nanoTime() + HOLD.toNanos();
            CompletableFuture<Long> second = hold(client, name, HOLD);
            awaitWaiters(name, 1);
            ServerProcess third = start(python(), nginx.url(), name, 30, false);
            awaitWaiters(name, 2);
            ServerProcess fourth = start(node(), nginx.url(), name, 30, false);
            awaitWaiters(name, 3);
            CompletableFuture<Long> fifth = hold(client, name, Duration.ZERO);
            awaitWaiters(name, 4);

            findLeader().process().kill();
            Thread.sleep(
                    Math.max(0, Duration.ofNanos(releaseNanos - System.nanoTime()).toMillis()));
            first.close();

            assertThat(
                            List.of(
                                    first.token().value(),
                                    second.join(),
                                    awaitToken(third),
                                    awaitToken(fourth),
                                    fifth.join()))
                    .isSorted();
            assertThat(third.awaitExit(Patience.LONG)).as(third.log()).isZero();
        }
    }

    @Test
    void aWaitThatNginxCutsOffIsRepeatedInItsPlace() throws Exception {
        Http direct = leader.http();
        String holder = direct.open();
        String caller = direct.open();
        Http.Answer held = direct.acquire(holder, 1, "cut");
        try (Nginx nginx =
                Nginx.balancing(folder, PORTS.next(), NODES.stream().map(Node::api).toList())) {
            String body =
                    Http.json(
                                    "session",
                                    caller,
                                    "requestId",
                                    1,
                                    "name",
                                    "cut",
                                    "waitMillis",
                                    60_000)
                            .toString();
            HttpRequest wait =
                    HttpRequest.newBuilder(URI.create(nginx.url() + "/v1/acquire"))
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(body))
                            .build();
            CompletableFuture<HttpResponse<Void>> cut =
                    direct.client().sendAsync(wait, HttpResponse.BodyHandlers.discarding());
            awaitWaiters("cut", 1);
            CompletableFuture<Http.Answer> behind = direct.queue(holder, 2, "cut", 60_000);
            assertThat(cut.join().statusCode()).isEqualTo(504);
            direct.release(holder, 3, held).ok();

            Http.Answer grant =
                    Http.at(nginx.url()).acquire(caller, 1, "cut", "waitMillis", 60_000);

            assertThat(behind).isNotDone();
            direct.release(caller, 2, grant).ok();
            behind.join().ok();
        }
    }

    @Test
    void waitersKeepTheirPlacesWhenTheirNodeFreezes() throws Exception {
        String name = "frozen";
        String urls = urls(leader, followers.get(0), followers.get(1));
        try (RaftLockClient client = javaClient()) {
            LockGrant first = client.lock(name).acquire();
            ServerProcess second = start(python(), urls, name, 30, false);
            awaitWaiters(name, 1);
            ServerProcess third = start(node(), urls, name, 30, false);
            awaitWaiters(name, 2);
            CompletableFuture<Long> fourth = hold(client, name, Duration.ZERO);
            awaitWaiters(name, 3);

            leader.process().pause();
            try {
                List<ServerProcess> late =
                        List.of(
                                start(python(), urls, "late/python", 30, false),
                                start(node(), urls, "late/node", 30, false));
                for (ServerProcess caller : late) {
                    assertThat(caller.awaitExit(Patience.LONG)).as(caller.log()).isZero();
                }
                first.close();

                assertThat(List.of(awaitToken(second), awaitToken(third), fourth.join()))
                        .isSorted();
            } finally {
                leader.process().resume();
            }
        }
    }

    @Test
    void holdersAreToldByTheirOwnClocksWhenNoNodeAnswers() {
        List<ServerProcess> holders =
                List.of(
                        start(python(), urls(leader), "clock/python", 6, true),
                        start(node(), urls(leader), "clock/node", 6, true));
        holders.forEach(ExamplesFailoverTest::awaitToken);

        leader.process().pause();
        try {
            for (ServerProcess holder : holders) {
                Await.until(
                        "the holder is told",
                        Patience.LONG,
                        () -> holder.log().contains("told of the loss"));
            }
        } finally {
            leader.process().resume();
        }
        for (ServerProcess holder : holders) {
            assertThat(holder.awaitExit(Patience.LONG)).as(holder.log()).isOne();
            assertThat(holder.log()).contains("the lock is lost");
        }
    }
}
