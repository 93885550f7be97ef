package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.store.StoreRequest;
import io.raftlock.harness.host.Daemons;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * One life of a client process, from its start to its end. One thread reads its output and another
 * one writes its input, so that a paused process does not block the store. Thread-safe.
 */
final class ClientLife {
    /** More than the actors of a client, each of which waits for at most one answer. */
    private static final int MOST_LINES = 1_000;

    private static final String END_OF_INPUT = "";

    private final ClientSettings settings;
    private final Process process;
    private final ClientProcess.Surroundings surroundings;
    private final BlockingQueue<String> lines = new ArrayBlockingQueue<>(MOST_LINES);
    private final Thread reader;

    ClientLife(ClientSettings settings, Process process, ClientProcess.Surroundings surroundings) {
        this.settings = settings;
        this.process = process;
        this.surroundings = surroundings;
        surroundings
                .events()
                .accept(
                        new Event.ClientStarted(
                                surroundings.clockNanos().getAsLong(),
                                settings.process(),
                                settings.client(),
                                settings.workload().kind().name(),
                                process.pid()));
        reader = Daemons.start("reads-" + client(), this::read);
        Daemons.start("writes-" + client(), this::write);
    }

    String client() {
        return settings.client();
    }

    Process process() {
        return process;
    }

    /** Sends an order. It is lost if the process does not read its input. */
    void order(Order order) {
        boolean _ = lines.offer(order.word());
    }

    void closeInput() {
        boolean _ = lines.offer(END_OF_INPUT);
    }

    /**
     * Waits until the process has ended and its output has been read.
     *
     * @return its exit code
     * @throws IllegalStateException if it does not end within the bound
     */
    int awaitEnd(Duration bound) {
        return awaitEndWithin(bound)
                .orElseThrow(
                        () ->
                                new IllegalStateException(
                                        "%s (pid %d) did not end within %d ms"
                                                .formatted(
                                                        client(),
                                                        process.pid(),
                                                        bound.toMillis())));
    }

    /** Waits like {@link #awaitEnd}, but returns empty if the process does not end in time. */
    Optional<Integer> awaitEndWithin(Duration bound) {
        try {
            reader.join(Math.max(1, bound.toMillis()));
            return reader.isAlive() ? Optional.empty() : Optional.of(process.exitValue());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + client(), e);
        }
    }

    private void read() {
        new ClientOutput(
                        client(),
                        surroundings.clockNanos(),
                        process.getInputStream(),
                        surroundings.events(),
                        this::ask)
                .run();
        int exitCode = awaitExit();
        closeInput();
        surroundings
                .events()
                .accept(
                        new Event.ClientEnded(
                                surroundings.clockNanos().getAsLong(),
                                settings.process(),
                                client(),
                                exitCode));
    }

    /**
     * Waits for the exit of the process after its output has ended. Kills it if it goes on without
     * output.
     */
    private int awaitExit() {
        try {
            if (!process.waitFor(1, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
            return process.waitFor();
        } catch (InterruptedException e) {
            throw new IllegalStateException("this thread must not be interrupted", e);
        }
    }

    private void ask(StoreRequest request) {
        try {
            surroundings
                    .store()
                    .ask(
                            client(),
                            request,
                            answer -> {
                                boolean _ = lines.offer(Lines.encode(answer));
                            });
        } catch (RejectedExecutionException closed) {
            // The run is over, and the client needs no answer.
        }
    }

    private void write() {
        try (OutputStream in = process.getOutputStream()) {
            for (String line = lines.take(); !line.equals(END_OF_INPUT); line = lines.take()) {
                in.write((line + '\n').getBytes(StandardCharsets.UTF_8));
                in.flush();
            }
        } catch (IOException gone) {
            // The process has ended, which the reader reports.
        } catch (InterruptedException e) {
            throw new IllegalStateException("this thread must not be interrupted", e);
        }
    }
}
