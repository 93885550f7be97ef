package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.ProcessStat;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.SourceTree;
import io.raftlock.server.Patience;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** {@code raft-lock run} as a process, with a shell script as its command. */
final class RunProcess implements AutoCloseable {
    /** What {@code scripts/raft-lock} does, for a JVM whose command line follows the library. */
    private static final String LAUNCHER =
            """
        . "$0"
        start_java() { _JAVA_SR_SIGNUM=40 exec "$1" "-Draftlock.launcher=$_rl_launcher" -Xrs "${@:2}"; }
        run_in_front "$@"
        """;

    final Process process;
    private final Path errors;
    private final String lastArgument;
    private final List<ProcessHandle> started = new ArrayList<>();

    RunProcess(Path folder, String endpoints, String lock, String ttl, String script)
            throws IOException {
        this(
                folder,
                List.of(
                        "run",
                        lock,
                        "--endpoints",
                        endpoints,
                        "--ttl",
                        ttl,
                        "--",
                        "sh",
                        "-c",
                        script));
    }

    RunProcess(Path folder, List<String> arguments) throws IOException {
        errors = Files.createTempFile(folder, "run", ".err");
        lastArgument = arguments.get(arguments.size() - 1);
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "bash",
                                "-c",
                                LAUNCHER,
                                SourceTree.file("scripts/lib-run.sh").toString()));
        command.addAll(Programs.java(Programs.SMALL_JVM, Main.class.getName(), arguments));
        process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    }

    /** Waits until the script has started that many sleeps, and returns all its processes. */
    List<ProcessHandle> awaitSleeps(int count) {
        Await.until(
                "the command",
                Patience.LONG,
                () -> {
                    assertThat(process.isAlive()).as(this::errors).isTrue();
                    return process.descendants()
                                    .filter(each -> commandLine(each).endsWith("/sleep 600"))
                                    .count()
                            == count;
                });
        process.descendants().forEach(started::add);
        String ofJob = "\\S*/sleep 600|\\S+ -c " + Pattern.quote(lastArgument);
        return started.stream().filter(each -> commandLine(each).matches(ofJob)).toList();
    }

    ProcessHandle jvm() {
        return started.stream()
                .filter(each -> each.info().command().orElse("").endsWith("/java"))
                .findFirst()
                .orElseThrow();
    }

    ProcessHandle watchdog() {
        return started.stream().filter(RunProcess::isWatchdog).findFirst().orElseThrow();
    }

    private static boolean isWatchdog(ProcessHandle process) {
        return commandLine(process).endsWith("lease-watchdog");
    }

    private static String commandLine(ProcessHandle process) {
        return process.info().commandLine().orElse("");
    }

    /** Unlike {@link ProcessHandle#isAlive}, false for one that only waits to be reaped. */
    static boolean runs(ProcessHandle process) {
        try {
            return process.isAlive() && "ZX".indexOf(ProcessStat.of(process.pid()).state()) < 0;
        } catch (IOException gone) {
            return false;
        }
    }

    int exitCode() throws InterruptedException {
        assertThat(process.waitFor(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    String errors() {
        try {
            return Files.readString(errors);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() {
        process.descendants().forEach(started::add);
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }
}
