package io.raftlock.server.api;

import static io.raftlock.server.HttpExamples.assumeInstalled;

import static org.assertj.core.api.Assertions.assertThat;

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
        String down = "http://127.0.0.1:" + new LoopbackPorts().next();
        return Programs.run(
                Patience.LONG,
                List.of(command),
                "",
                Map.of(
                        "RAFT_LOCK_URL",
                        cluster.url(0),
                        "RAFT_LOCK_URLS",
                        down + "," + cluster.url(0),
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

    @Test
    void theCommandsOfTheManualTakeALock() throws IOException {
        assumeInstalled("lock.sh");
        String block =
                Files.readString(SourceTree.file("docs/develop/http-api.md")).split("```(sh)?")[1];
        String commands = block.replaceAll("http://[^/]+", cluster.url(0));

        Programs.Result result = run("sh", "-ec", commands);

        assertThat(result.output()).contains("\"valid\":true", "\"lost\":[]");
        assertThat(result.exitCode()).isZero();
    }
}
