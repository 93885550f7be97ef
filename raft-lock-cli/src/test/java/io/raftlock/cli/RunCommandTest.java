package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;

import io.raftlock.cli.run.ForkingControl;
import io.raftlock.cli.run.JobControl;
import io.raftlock.cli.run.Launcher;
import io.raftlock.cli.run.LockedRun;
import io.raftlock.cli.run.ReportWriter;
import io.raftlock.cli.run.Wanted;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Programs;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Real commands under locks of a real node. */
class RunCommandTest {
    @TempDir private static Path folder;
    private static LocalCluster node;
    private static RaftLockClient other;

    private final CapturedProgram program = CapturedProgram.operating(node);

    @BeforeAll
    static void start() throws Exception {
        node = LocalCluster.in(folder).start();
        other = node.client("other");
    }

    @AfterAll
    static void stop() {
        other.close();
        node.close();
    }

    /** Runs a script, for which $0 is a file with the name of the lock. */
    private CompletableFuture<Integer> script(String lock, String option, String script) {
        return program.start(
                "run", lock, option, "--", "sh", "-c", script, folder.resolve(lock).toString());
    }

    private static String awaitFile(String lock) throws IOException {
        Path file = folder.resolve(lock);
        Await.until("the script", Patience.LONG, () -> file.toFile().length() > 0);
        return Files.readString(file).strip();
    }

    private static boolean runs(String pid) {
        return ProcessHandle.of(Long.parseLong(pid)).filter(RunProcess::runs).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "exit 7, 7", "kill -9 $$, 137"})
    void theExitCodeIsKeptAndTheLockFreed(String script, int code) {
        assertThat(script("code", "--ttl=1m", script).join()).isEqualTo(code);
        assertThat(program.err() + program.out()).isEmpty();
        assertThat(other.describe("code")).isEmpty();
    }

    @Test
    void theCommandGetsItsTokenAndItsArgumentsAsTyped() throws Exception {
        Path file = Files.createFile(folder.resolve("token"));
        String script = "echo \"$RAFT_LOCK_TOKEN|$RAFT_LOCK_NAME|$*\" > $0";
        String errors;
        try (RunProcess run =
                new RunProcess(
                        folder,
                        List.of(
                                "run",
                                "token",
                                "--endpoints=" + node.clientAddress(0),
                                "--json",
                                "--min-hold=5m",
                                "--",
                                "sh",
                                "-c",
                                script,
                                file.toString(),
                                "@" + file,
                                "--",
                                "--help",
                                "a  *"))) {
            assertThat(run.exitCode()).as(run::errors).isZero();
            errors = run.errors();
        }
        long token =
                other.details("token").orElseThrow().holders().get(0).token().orElseThrow().value();
        assertThat(awaitFile("token")).isEqualTo(token + "|token|@" + file + " -- --help a  *");
        assertThat(errors).contains("\"token\":\"" + token + "\"", "\"exitCode\":0");
    }

    @Test
    void theCommandRunsOnlyWhenTheLockIsFree() {
        LockGrant held = other.lock("busy").acquire();
        assertThat(script("busy", "--wait=0s", "touch $0").join()).isEqualTo(75);
        assertThat(script("busy", "--wait=100ms", "touch $0").join()).isEqualTo(75);
        assertThat(program.err())
                .contains("the command was not run, because \"busy\" is held by another owner");
        CompletableFuture<Integer> patient = script("busy", "--json", "touch $0");
        awaitWaiter("busy");
        assertThat(folder.resolve("busy")).doesNotExist();
        held.release();
        assertThat(patient.join()).isZero();
        assertThat(folder.resolve("busy")).exists();
    }

    @Test
    void aSessionThatEndsInTheQueueRunsNothing() {
        try (LockGrant held = other.lock("ended").acquire()) {
            CompletableFuture<Integer> run = script(held.lockName(), "--ttl=10s", "touch $0");
            awaitWaiter("ended");
            SessionId waiter =
                    other.details("ended").orElseThrow().waiters().get(0).session().orElseThrow();
            assertThat(CapturedProgram.operating(node).run("end-session", waiter.toString()))
                    .isZero();
            assertThat(run.join()).isEqualTo(69);
            assertThat(folder.resolve("ended")).doesNotExist();
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 76", "exit 7, 7"})
    void aLossThatOnlyTheReleaseShowsIsNoSuccess(String script, int code) throws Exception {
        LockGrant lost =
                other.lock("unheard")
                        .acquire(AcquireOptions.defaults().maxHold(Duration.ofMillis(500)));
        lost.lost().toCompletableFuture().join();
        StringWriter text = new StringWriter();
        JobControl control = new ForkingControl();
        try (LockGrant held = other.lock("unheard").acquire();
                ReportWriter err = new ReportWriter(new PrintWriter(text))) {
            // Looks held until it is released, as when the cluster's notice is still on its way.
            LockGrant unheard =
                    (LockGrant)
                            Proxy.newProxyInstance(
                                    getClass().getClassLoader(),
                                    new Class<?>[] {LockGrant.class},
                                    (proxy, method, arguments) ->
                                            method.invoke(
                                                    method.getName().equals("releaseAsync")
                                                            ? lost
                                                            : held,
                                                    arguments));
            Wanted wanted =
                    new Wanted(
                            AcquireOptions.defaults(),
                            (_, _) -> CompletableFuture.completedFuture(Optional.of(unheard)),
                            _ -> CompletableFuture.completedFuture(unheard));
            LockedRun run =
                    new LockedRun(
                            wanted,
                            () -> {},
                            Duration.ofSeconds(6),
                            75,
                            control,
                            new RunReport("unheard", false, false, err));

            assertThat(run.run(List.of("sh", "-c", script), null)).isEqualTo(code);
            err.drain(control);
        }
        assertThat(text.toString()).containsOnlyOnce("was lost before it could be released");
    }

    @ParameterizedTest
    @CsvSource({"turn/1, --ttl=10s", "turn/2, --wait=1h"})
    void aJobThatWaitsItsTurnIsNoFailedTry(String lock, String option) {
        CompletableFuture<Integer> job;
        try (LockGrant _ = other.lock(lock).acquire()) {
            job = script(lock, option, "true");
            awaitWaiter(lock);
        }
        assertThat(job.join()).isZero();

        Await.until(
                "both grants are counted",
                Patience.LONG,
                () -> busiest(lock).path("grants").asInt() >= 2);
        assertThat(busiest(lock).get("failedTries").asInt()).isZero();
    }

    private static JsonNode busiest(String lock) {
        CapturedProgram top = CapturedProgram.operating(node);
        assertThat(top.run("top", "--prefix=" + lock, "--json")).isZero();
        return assertDoesNotThrow(top::json).at("/locks/0");
    }

    private static void awaitWaiter(String lock) {
        Await.until(
                "a waiter", Patience.LONG, () -> other.describe(lock).orElseThrow().waiters() == 1);
    }

    @Test
    void whatIsLeftBehindEndsEvenInAnotherProcessGroup() throws IOException {
        String script = "trap '' TERM; bash -c 'set -m; sleep 600 & echo $!' > $0";
        assertThat(script("left", "--ttl=10s", script).join()).isZero();
        assertThat(runs(awaitFile("left"))).isFalse();
    }

    @Test
    void anOperatorsGraceBeginsWithSigterm() throws IOException {
        // The grace is shorter than the usual margin, a tenth of the TTL.
        CompletableFuture<Integer> run =
                script(
                        "asked",
                        "--ttl=1h",
                        "trap 'sleep 0.5; echo tidy > $0; exit 0' TERM; sleep 600 & echo up > $0; wait");
        awaitFile("asked");
        assertThat(
                        CapturedProgram.operating(node)
                                .run(
                                        "release",
                                        "asked",
                                        "--force",
                                        "--grace=1m",
                                        "--reason=upgrade"))
                .isZero();
        assertThat(run.join()).isEqualTo(76);
        assertThat(awaitFile("asked")).isEqualTo("tidy");
        assertThat(program.err())
                .contains("an operator is force-releasing it with the reason \"upgrade\"");
    }

    @Test
    void aCommandThatIgnoresTheGraceIsKilledBeforeTheNextGrant() throws IOException {
        CompletableFuture<Integer> run =
                script("deaf", "--ttl=1m", "trap '' TERM; echo $$ > $0; exec sleep 600");
        String pid = awaitFile("deaf");
        CompletableFuture<Boolean> overlap =
                other.lock("deaf").acquireAsync().thenApply(grant -> runs(pid));
        assertThat(CapturedProgram.operating(node).run("release", "deaf", "--force", "--grace=1s"))
                .isZero();
        assertThat(overlap.join()).isFalse();
        assertThat(run.join()).isEqualTo(76);
    }

    @Test
    void inputOutputAndSignalsBelongToTheCommand() throws Exception {
        String script =
                "cat; trap 'echo usr1' USR1; trap 'exit 9' TERM; while :; do sleep 600 & wait; done";
        try (RunProcess run =
                new RunProcess(folder, node.clientAddress(0), "signals", "1m", script)) {
            run.process.outputWriter().append("typed\n").close();
            run.awaitSleeps(1);
            assertThat(run.process.inputReader().readLine()).isEqualTo("typed");
            Programs.signal(run.process.pid(), "USR1");
            assertThat(run.process.inputReader().readLine()).isEqualTo("usr1");
            Programs.signal(run.process.pid(), "TERM");
            assertThat(run.exitCode()).isEqualTo(9);
            assertThat(run.process.inputReader().readLine()).isNull();
            assertThat(other.describe("signals")).isEmpty();
        }
    }

    @Test
    void aSignalEndsTheWaitAndLeavesTheQueue() throws Exception {
        try (LockGrant held = other.lock("queue").acquire();
                RunProcess run =
                        new RunProcess(
                                folder, node.clientAddress(0), held.lockName(), "1m", "true")) {
            awaitWaiter("queue");
            Programs.signal(run.process.pid(), "TERM");
            assertThat(run.exitCode()).isEqualTo(143);
            assertThat(other.describe("queue").orElseThrow().waiters()).isZero();
        }
    }

    @Test
    void withoutTheLauncherNothingRuns() {
        StringWriter err = new StringWriter();
        Path file = folder.resolve("direct");
        String[] args = {
            "run", "direct", "--endpoints=" + node.clientAddress(0), "--", "touch", file.toString()
        };
        assertThat(
                        Main.commandLine(Map.of(), Launcher::connect, args)
                                .setErr(new PrintWriter(err))
                                .execute(args))
                .isEqualTo(2);
        assertThat(err.toString().lines())
                .singleElement()
                .asString()
                .contains("requires the raft-lock script");
        assertThat(file).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "run x true --json, expected -- between",
        "run x echo -- a, expected -- between",
        "run x --, COMMAND",
        "run x --ttl 1s -- true, expected at least 2s",
        "run x --ttl 25h -- true, --ttl: found 25h",
        "run x --ttl 2h -- true, --ttl: ",
        "run \uFFFD -- true, LC_ALL"
    })
    void mistakesAreExplained(String typed, String message) {
        assertThat(program.run(typed.split(" "))).isEqualTo(2);
        assertThat(program.err()).contains(message);
    }
}
