package io.raftlock.server.api;

import static io.raftlock.server.HttpExamples.assumeInstalled;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.SourceTree;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The examples and the manual's commands, run as they are written. */
class ExamplesTest {

    private static LocalCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = LocalCluster.in(folder).start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Programs.Result run(String... command) {
        return runAt(cluster.url(0), command);
    }

    private static Programs.Result runAt(String url, String... command) {
        String down = "http://127.0.0.1:" + new LoopbackPorts().next();
        return Programs.run(
                Patience.LONG,
                List.of(command),
                "",
                Map.of(
                        "RAFT_LOCK_URL",
                        url,
                        "RAFT_LOCK_URLS",
                        down + "," + url,
                        "no_proxy",
                        "127.0.0.1"));
    }

    private static String file(String example) {
        return SourceTree.file("examples/http").resolve(example).toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock.sh", "lock.py", "lock.mjs"})
    void anExampleWaitsForTheLockWorksAndLeavesNothing(String example) {
        assumeInstalled(example);
        Http http = Http.at(cluster.url(0));
        String name = "a \"report\" of " + example;
        String session = http.open();
        Http.Answer held = http.acquire(session, 1, name);

        CompletableFuture<Programs.Result> ran =
                CompletableFuture.supplyAsync(() -> run(file(example), name));
        Await.until(
                "the example waits", Patience.LONG, () -> ran.isDone() || http.waiters(name) == 1);
        assertThat(ran).isNotDone();
        http.release(session, 2, held).ok();

        Matcher last = Pattern.compile("step 3 with token (\\d+)").matcher(ran.join().output());
        assertThat(last.find()).as(ran.join().output()).isTrue();
        assertThat(ran.join().exitCode()).isZero();
        assertThat(Long.parseLong(last.group(1)))
                .isGreaterThan(Long.parseLong(held.text("/token")));
        assertThat(http.get("sessions").ok().findValuesAsText("name")).doesNotContain(example);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock.sh", "lock.py", "lock.mjs"})
    void anExampleThatIsRefusedSaysWhyAndDoesNoWork(String example) {
        assumeInstalled(example);

        Programs.Result result = run(file(example), "x".repeat(600));

        assertThat(result.exitCode()).isOne();
        assertThat(result.output()).contains("a lock name must be at most").doesNotContain("step");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock.sh", "lock.py", "lock.mjs"})
    void anExampleFailsOnceIfItsReleaseShowsALoss(String example) throws IOException {
        assumeInstalled(example);
        for (Fault fault : List.of(Fault.SESSION_ENDED, Fault.HOLD_ENDED)) {
            Programs.Result result = runWithFaultyRelease(fault, file(example), "lost/" + example);

            assertThat(result.output()).contains("step 3").containsOnlyOnce("the lock is lost");
            assertThat(result.exitCode()).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock.sh", "lock.py", "lock.mjs"})
    void anExampleSucceedsIfNoAnswerConfirmsItsRelease(String example) throws IOException {
        assumeInstalled(example);
        String[] command =
                example.equals("lock.sh")
                        ? new String[] {file(example), "unconfirmed"}
                        : block(example, "");

        Programs.Result result = runWithFaultyRelease(Fault.UNANSWERED, command);

        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock.py", "lock.mjs"})
    void aLossDoesNotHideTheFailureOfTheWork(String example) throws IOException {
        assumeInstalled(example);

        Programs.Result result =
                runWithFaultyRelease(Fault.HOLD_ENDED, block(example, "no_such_work()"));

        assertThat(result.output()).contains("no_such_work").doesNotContain("the lock is lost");
        assertThat(result.exitCode()).isOne();
    }

    @Test
    void aHoldInPythonTakesOverASessionThatIsIdleInItsOwnProcess() {
        assumeInstalled("lock.py");
        String program =
                """
                import os, runpy, sys
                RaftLock = runpy.run_path("%s")["RaftLock"]
                RaftLock.LINGER = 60
                sys.argv[0] = "reuser"
                def hold(name):
                    return RaftLock([os.environ["RAFT_LOCK_URL"]], "reuse/" + name, ttl=60)
                with hold("a") as first:
                    pass
                child = hold("a")
                if os.fork() == 0:
                    with child:
                        print("child:", child._session == first._session)
                    sys.exit()
                os.wait()
                with hold("a") as second, hold("b") as nested:
                    print("next:", second._session == first._session, second.token > first.token)
                    print("nested:", nested._session == first._session)
                """;

        Programs.Result result = run("python3", "-c", program.formatted(file("lock.py")));

        assertThat(result.output()).contains("child: False", "next: True True", "nested: False");
        assertThat(result.exitCode()).isZero();
        assertThat(Http.at(cluster.url(0)).get("sessions").ok().findValuesAsText("name"))
                .doesNotContain("reuser");
    }

    /** Returns a program that evaluates an expression, if any, under the class of an example. */
    private static String[] block(String example, String work) {
        String python =
                """
                import os, runpy
                RaftLock = runpy.run_path("%s")["RaftLock"]
                with RaftLock([os.environ["RAFT_LOCK_URL"]], "block/python", ttl=5):
                    (%s)
                """;
        String node =
                """
                import { RaftLock } from "%s";
                await new RaftLock([process.env.RAFT_LOCK_URL], "block/node", { ttlMillis: 5000 }).run(() => [%s]);
                """;
        return example.equals("lock.py")
                ? new String[] {"python3", "-c", python.formatted(file(example), work)}
                : new String[] {
                    "node",
                    "--input-type=module",
                    "-e",
                    node.formatted(Path.of(file(example)).toUri(), work)
                };
    }

    /** What has happened when a release arrives. */
    private enum Fault {
        SESSION_ENDED,
        HOLD_ENDED,
        UNANSWERED
    }

    /** Runs a program whose requests pass through a proxy that causes the fault. */
    private static Programs.Result runWithFaultyRelease(Fault fault, String... command)
            throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        proxy.createContext("/v1/", exchange -> relay(exchange, fault));
        proxy.start();
        try {
            return runAt("http://127.0.0.1:" + proxy.getAddress().getPort(), command);
        } finally {
            proxy.stop(0);
        }
    }

    private static void relay(HttpExchange exchange, Fault fault) throws IOException {
        Http node = Http.at(cluster.url(0));
        String target = exchange.getRequestURI().toString().substring("/v1/".length());
        JsonNode body = new ObjectMapper().readTree(exchange.getRequestBody());
        if (target.equals("release")) {
            String session = body.get("session").asText();
            if (fault == Fault.SESSION_ENDED) {
                node.post("close-session", "session", session).ok();
            } else if (fault == Fault.HOLD_ENDED) {
                node.post(
                                "release",
                                "session",
                                session,
                                "requestId",
                                1_000,
                                "hold",
                                body.get("hold").asText())
                        .ok();
            }
        }
        Http.Answer answer =
                body.isMissingNode() ? node.get(target) : node.send(target, body).join();
        try (exchange) {
            if (fault == Fault.UNANSWERED && target.equals("release")) {
                exchange.sendResponseHeaders(504, -1);
            } else {
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(answer.status(), 0);
                new ObjectMapper().writeValue(exchange.getResponseBody(), answer.body());
            }
        }
    }

    private static String commandsOfTheManual(String url) throws IOException {
        return Files.readString(SourceTree.file("docs/develop/http-api.md"))
                .split("```(sh)?")[1]
                .replaceAll("http://[^/]+", url);
    }

    @Test
    void theCommandsOfTheManualFailIfTheLockWasLost() throws IOException {
        assumeInstalled("lock.sh");
        String commands = commandsOfTheManual("\\$RAFT_LOCK_URL");

        Programs.Result result = runWithFaultyRelease(Fault.HOLD_ENDED, "sh", "-c", commands);

        assertThat(result.output()).contains("error: 409");
        assertThat(result.exitCode()).isNotZero();
    }

    @Test
    void theCommandsOfTheManualTakeALock() throws IOException {
        assumeInstalled("lock.sh");

        Programs.Result result = run("sh", "-ec", commandsOfTheManual(cluster.url(0)));

        assertThat(result.output()).contains("\"valid\":true", "\"lost\":[]");
        assertThat(result.exitCode()).isZero();
    }
}
