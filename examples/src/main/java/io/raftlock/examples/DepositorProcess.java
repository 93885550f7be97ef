package io.raftlock.examples;

import io.raftlock.harness.host.Programs;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** A {@link Depositor} in a process of its own. */
final class DepositorProcess implements AutoCloseable {
    private static final Duration BOUND = Duration.ofSeconds(60);

    private final Process process;
    private final BufferedReader output;
    private final Writer input;

    DepositorProcess(List<String> arguments) {
        List<String> flags = new ArrayList<>(Programs.SMALL_JVM);
        flags.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        try {
            process =
                    new ProcessBuilder(Programs.java(flags, Depositor.class.getName(), arguments))
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        output = process.inputReader(StandardCharsets.UTF_8);
        input = process.outputWriter(StandardCharsets.UTF_8);
        // A process that stands still would outlive this one.
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    }

    /** Returns the next line that it prints. */
    String line() {
        CompletableFuture<String> line = CompletableFuture.supplyAsync(this::readLine);
        try {
            return line.orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw new DemoFailure("process %d prints nothing".formatted(process.pid()), e);
        }
    }

    private String readLine() {
        try {
            String line = output.readLine();
            if (line == null) {
                throw new DemoFailure("process %d has ended".formatted(process.pid()));
            }
            return line;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets it write. */
    void proceed() {
        try {
            input.write("\n");
            input.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As {@code kill -STOP}. */
    void pause() {
        Programs.pause(process.pid());
    }

    /** As {@code kill -CONT}. */
    void resume() {
        Programs.signal(process.pid(), "CONT");
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
