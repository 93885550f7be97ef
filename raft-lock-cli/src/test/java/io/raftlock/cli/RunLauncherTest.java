package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Programs;
import io.raftlock.server.Patience;
import io.raftlock.server.TestNodes;
import io.raftlock.server.memory.MemoryNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** {@code run} as users start it: through {@code scripts/raft-lock}. */
class RunLauncherTest {
    @TempDir private static Path folder;
    private static MemoryNode node;
    private static RaftLockClient other;
    private static Installation installed;

    private final List<ProcessHandle> started = new ArrayList<>();

    @BeforeAll
    static void install() throws IOException {
        node = new MemoryNode();
        other = TestNodes.client(node.address()).build();
        installed = Installation.in(folder, node.address());
    }

    @AfterAll
    static void stop() {
        other.close();
        node.close();
    }

    @AfterEach
    void endProcesses() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    private Process start(String arguments) throws IOException {
        Process run =
                installed
                        .shell("exec setsid raft-lock run " + arguments)
                        .redirectErrorStream(true)
                        .start();
        started.add(run.toHandle());
        return run;
    }

    private static int exitCode(Process run) throws InterruptedException {
        assertThat(run.waitFor(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        return run.exitValue();
    }

    private static String nextLine(Process run) {
        return CompletableFuture.supplyAsync(
                        () -> run.inputReader().lines().findFirst().orElse("the end"),
                        task -> new Thread(task).start())
                .orTimeout(Patience.SECONDS, TimeUnit.SECONDS)
                .join();
    }

    private static void awaitWaiters(String lock, int count) {
        Await.until(
                "the queue",
                Patience.LONG,
                () -> other.describe(lock).orElseThrow().waiters() == count);
    }

    @Test
    void theCommandInheritsWhatItWouldWithoutRun() {
        String script =
                """
                trap '' HUP
                export root=mine options=mine LC_ALL=C
                show='grep -E "^Sig(Blk|Ign)" /proc/self/status; ls /proc/self/fd; ulimit -n; cat - "$0"
                    read -r line <&5; echo "$line $root $options ${_JAVA_SR_SIGNUM-} $1"; exit 7'
                try() {
                    exec 5< <(printf 'first\\nsecond\\n')
                    "$@" bash -c "$show" <(echo substituted) $'\\xc3\\xa4\\xff' <<<typed 11</dev/null
                    echo "exit code $?, and left $(cat <&5)"
                }
                try env >plain
                try raft-lock run inherits -- >locked
                diff -a plain locked && tr -cd '[:print:]' <locked
                """;
        assertThat(installed.run(script))
                .contains("typedsubstitutedfirst mine mine", "exit code 7, and left second");
    }

    @Test
    void variablesForShellsAndJvmsReachTheCommandAndNotRun() {
        String script =
                """
                export JAVA_TOOL_OPTIONS='-XX:+UseG1GC -Xms256m' JDK_JAVA_OPTIONS=-Xms256m
                TMOUT=0.01 raft-lock run variables -- printenv TMOUT JAVA_TOOL_OPTIONS 2>&1
                """;
        assertThat(installed.run(script).lines()).containsExactly("0.01", "-XX:+UseG1GC -Xms256m");
    }

    @Test
    void eachSignalReachesTheCommandOnceAndNothingElseIsPrinted() throws Exception {
        List<String> signals =
                List.of(
                        "HUP", "INT", "QUIT", "ABRT", "USR1", "USR2", "ALRM", "TERM", "WINCH",
                        "PWR");
        String script =
                "ulimit -c 0; exec 2>/dev/null; for s in %s; do trap \"echo $s\" $s; done; echo $$; while :; do (trap \"\" INT; sleep 0.05); done"
                        .formatted(String.join(" ", signals));
        Process run = start("signals --ttl 1m -- bash -c '" + script + "'");
        long command = Long.parseLong(nextLine(run));
        run.descendants().forEach(started::add);
        for (String signal : signals) {
            // To the whole process group, as a terminal does.
            installed.run("kill -s %s -- -%d".formatted(signal, run.pid()));
            assertThat(nextLine(run)).isEqualTo(signal);
        }
        Programs.signal(command, "KILL");
        assertThat(nextLine(run)).isEqualTo("the end");
        assertThat(exitCode(run)).isEqualTo(137);
        assertThat(other.describe("signals")).isEmpty();
    }

    /**
     * Starts a command that dies of SIGTERM. Its child prints that signal, and ends with its input.
     */
    private Process startService(String lock) throws IOException {
        Files.writeString(
                folder.resolve("child"), "trap 'echo TERM' TERM; echo $$; read -r _; echo done");
        return start(lock + " --ttl 4s -- sh -c 'bash child; exit'");
    }

    @ParameterizedTest
    @CsvSource({"front, FRONT", "all, FRONT OTHERS", "front-last, OTHERS FRONT"})
    void aStopIsOneSigtermAndChildrenShutDownUnderTheLock(String lock, String targets)
            throws Exception {
        Process run = startService(lock);
        assertThat(nextLine(run)).containsOnlyDigits();
        run.descendants().forEach(started::add);
        String others = String.join(" ", run.descendants().map(each -> "" + each.pid()).toList());

        installed.run("kill " + targets.replace("FRONT", "" + run.pid()).replace("OTHERS", others));

        assertThat(nextLine(run)).isEqualTo("TERM");
        // Longer than the processes get that a command leaves behind without a stop request.
        assertThat(run.waitFor(1_500, TimeUnit.MILLISECONDS)).isFalse();
        assertThat(other.describe(lock)).isPresent();
        run.getOutputStream().close();
        assertThat(nextLine(run)).isEqualTo("done");
        assertThat(exitCode(run)).isEqualTo(143);
        assertThat(other.describe(lock)).isEmpty();
    }

    @Test
    void aShutdownDoesNotOutlastTheLock() throws Exception {
        Process run = startService("stopping");
        ProcessHandle child = ProcessHandle.of(Long.parseLong(nextLine(run))).orElseThrow();
        run.descendants().forEach(started::add);
        CompletableFuture<Boolean> overlap =
                other.lock("stopping").acquireAsync().thenApply(grant -> RunProcess.runs(child));
        Programs.signal(run.pid(), "TERM");
        assertThat(nextLine(run)).isEqualTo("TERM");

        Programs.signal(run.pid(), "STOP");

        assertThat(overlap.get(Patience.SECONDS, TimeUnit.SECONDS)).isFalse();
        Programs.signal(run.pid(), "CONT");
        assertThat(exitCode(run)).isEqualTo(76);
    }

    /** The name ends within a character of the locale, as many UTF-8 names do in GBK. */
    @Test
    void theJobReadsTheNameAsBytesAndKeepsItsLocale() {
        String script =
                """
                . bin/lib-run.sh
                LC_ALL=C.UTF-8 bash -c "$_rl_job" job 5 printenv RAFT_LOCK_NAME LC_ALL \\
                    5< <(printf '3 1 /dev/stdin\\nname\\xe9\\n') < <(echo) | cat -v
                """;
        assertThat(installed.run(script).lines()).containsExactly("nameM-i", "C.UTF-8");
    }

    @Test
    void anInterruptAlsoStopsTheScriptThatCalledRun() throws Exception {
        Process script =
                installed
                        .shell(
                                "exec setsid bash -c \"raft-lock run interrupted -- sh -c 'echo up; exec sleep 600'; echo goes on\"")
                        .start();
        started.add(script.toHandle());
        assertThat(nextLine(script)).isEqualTo("up");
        script.descendants().forEach(started::add);
        installed.run("kill -s INT -- -" + script.pid());
        assertThat(nextLine(script)).isEqualTo("the end");
        assertThat(exitCode(script)).isEqualTo(130);
    }

    @ParameterizedTest
    @CsvSource({"QUIT, 131", "KILL, 137"})
    void aSignalEndsTheWaitButANewWindowSizeDoesNot(String signal, int code) throws Exception {
        try (LockGrant held = other.lock("queue").acquire()) {
            Process run = start(held.lockName() + " --quiet --ttl 1h -- echo ran");
            awaitWaiters("queue", 1);
            run.descendants().forEach(started::add);
            Programs.signal(run.pid(), "WINCH");
            Programs.signal(run.pid(), signal);
            assertThat(exitCode(run)).isEqualTo(code);
            awaitWaiters("queue", 0);
            Await.until(
                    "the end of all",
                    Patience.LONG,
                    () -> started.stream().noneMatch(RunProcess::runs));
        }
    }

    @ParameterizedTest
    @CsvSource({"front, KILL, 137", "front, STOP, 76", "JVM, KILL, 137", "reaper, KILL, 137"})
    void theCommandEndsBeforeTheNextGrantWhicheverProcessIsHit(
            String victim, String signal, int code) throws Exception {
        String lock = victim + signal;
        Process run = start(lock + " --ttl 4s -- sh -c 'trap \"\" TERM; echo $$; exec sleep 600'");
        ProcessHandle command = ProcessHandle.of(Long.parseLong(nextLine(run))).orElseThrow();
        run.descendants().forEach(started::add);
        ProcessHandle reaper = command.parent().orElseThrow();
        ProcessHandle hit =
                switch (victim) {
                    case "front" -> run.toHandle();
                    case "reaper" -> reaper;
                    default ->
                            reaper.children()
                                    .filter(
                                            each ->
                                                    each.info()
                                                            .command()
                                                            .orElse("")
                                                            .endsWith("/java"))
                                    .findFirst()
                                    .orElseThrow();
                };
        CompletableFuture<Boolean> overlap =
                other.lock(lock).acquireAsync().thenApply(grant -> RunProcess.runs(command));

        Programs.signal(hit.pid(), signal);

        assertThat(overlap.get(Patience.SECONDS, TimeUnit.SECONDS)).isFalse();
        if (signal.equals("STOP")) {
            Programs.signal(run.pid(), "CONT");
        }
        assertThat(exitCode(run)).isEqualTo(code);
    }

    @Test
    void aCommandThatIsNotFoundAndAMistakeHaveTheirCodes() {
        assertThat(
                        installed.run(
                                "raft-lock run x -- ./none 2>/dev/null; echo $?; raft-lock run x 2>/dev/null; echo $?"))
                .isEqualTo("127\n2");
    }

    @ParameterizedTest
    @CsvSource({"KILL, run was killed", "STOP, run is paused"})
    void theLeaseIsNotBlamedForASignal(String signal, String reason) throws Exception {
        Path errors = folder.resolve(signal + ".err");
        Process run =
                start(
                        signal
                                + " --ttl 4s -- sh -c 'trap \"\" TERM; echo up; exec sleep 600' 2>"
                                + errors);
        assertThat(nextLine(run)).isEqualTo("up");
        run.descendants().forEach(started::add);

        Programs.signal(run.pid(), signal);

        Await.until(
                "the report",
                Patience.LONG,
                () -> contentOf(errors.toFile()).contains("cannot keep"));
        assertThat(errors).content().contains(reason);
    }

    /** Starts a command that fills stderr to its last byte. Nobody reads it. */
    private Process startWithFullPipe(String arguments, String lastCommand) throws Exception {
        String fill = "dd if=/dev/zero of=/dev/fd/3 bs=1 oflag=nonblock";
        Process run =
                installed
                        .shell(
                                "exec setsid raft-lock run %s -- sh -c '%s 3>&2 2>/dev/null; echo full; %s'"
                                        .formatted(arguments, fill, lastCommand))
                        .redirectErrorStream(false)
                        .redirectError(ProcessBuilder.Redirect.PIPE)
                        .start();
        started.add(run.toHandle());
        assertThat(nextLine(run)).isEqualTo("full");
        run.descendants().forEach(started::add);
        return run;
    }

    @Test
    void aFullPipeDoesNotHideALoss() throws Exception {
        Process run = startWithFullPipe("lost-in-silence --ttl 2s", "exec sleep 600");

        Programs.signal(run.pid(), "STOP");
        Await.until("the loss", Patience.LONG, () -> other.describe("lost-in-silence").isEmpty());
        Programs.signal(run.pid(), "CONT");

        assertThat(exitCode(run)).isEqualTo(76);
    }

    @Test
    void aFullPipeNeitherKeepsTheLockNorHidesASignal() throws Exception {
        Process run = startWithFullPipe("full --json", "exit 7");

        Await.until("the release", Patience.LONG, () -> other.describe("full").isEmpty());
        Programs.signal(run.pid(), "TERM");

        assertThat(exitCode(run)).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({
        "a-mutex --permits 2, 2",
        "a-mutex --json, 143",
        "x --ttl 1s, 143",
        "x --unknown, 143"
    })
    void oneSignalEndsARunThatCannotPrint(String arguments, int expectedCode) throws Exception {
        // The lock is reentrant, and stays held until the client is closed.
        assertThat(other.lock("a-mutex").tryLock()).isTrue();

        assertThat(terminateWhileBlocked("raft-lock run %s -- true".formatted(arguments)))
                .isEqualTo(expectedCode);
    }

    @Test
    void oneSignalEndsARunThatCannotReportAFailedWatchdog(@TempDir Path bin) throws Exception {
        Path setsid = bin.resolve("setsid");
        Files.writeString(
                setsid,
                """
                #!/bin/sh
                case "$*" in *lease-watchdog) exit 1 ;; esac
                PATH=${PATH#*:} exec setsid "$@"
                """);
        assertThat(setsid.toFile().setExecutable(true)).isTrue();
        String command = "env PATH=\"%s:$PATH\" raft-lock run no-watchdog -- true".formatted(bin);

        assertThat(terminateWhileBlocked(command)).isEqualTo(2);
    }

    /**
     * Runs a command with a full stderr, sends SIGTERM once it blocks, and returns its exit code.
     */
    private int terminateWhileBlocked(String command) throws Exception {
        Process run =
                installed
                        .shell(
                                "dd if=/dev/zero of=/dev/fd/3 bs=1 oflag=nonblock 3>&2 2>/dev/null || true; exec setsid "
                                        + command)
                        .redirectErrorStream(false)
                        .redirectError(ProcessBuilder.Redirect.PIPE)
                        .start();
        started.add(run.toHandle());
        Await.until(
                "the blocked message",
                Patience.LONG,
                () -> run.descendants().anyMatch(process -> isBlockedOnPipe(process.pid())));
        run.descendants().forEach(started::add);

        Programs.signal(run.pid(), "TERM");
        return exitCode(run);
    }

    private static boolean isBlockedOnPipe(long pid) {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            List<Path> all = threads.toList();
            // Only the JVM has several threads.
            return all.size() > 1
                    && all.stream()
                            .anyMatch(
                                    thread ->
                                            contentOf(thread.resolve("wchan").toFile())
                                                    .endsWith("pipe_write"));
        } catch (IOException | UncheckedIOException | IllegalArgumentException ended) {
            return false;
        }
    }
}
