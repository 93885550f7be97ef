package io.raftlock.chaos.client;

import io.raftlock.chaos.fault.Victim;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.net.Host;
import io.raftlock.chaos.store.StoreDesk;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Unchecked;

import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A client, which runs as a process of its own and can be restarted. Not thread-safe. */
public final class ClientProcess implements Victim, AutoCloseable {
    private static final List<String> JVM_FLAGS =
            List.of("-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final Duration KILL_BOUND = Duration.ofSeconds(10);

    private final Host host;
    private final ClientSetup setup;
    private final LongSupplier lives;
    private final Surroundings surroundings;
    private @Nullable ClientLife life;
    private int lifeCount;

    /**
     * Where a client's events and its requests to the store go.
     *
     * @param clockNanos the machine's monotonic clock
     * @param events receives events on one thread for each client
     */
    public record Surroundings(LongSupplier clockNanos, Consumer<Event> events, StoreDesk store) {}

    /**
     * @param lives supplies numbers for lives that are unique in the run
     */
    public ClientProcess(
            Host host, ClientSetup setup, LongSupplier lives, Surroundings surroundings) {
        this.host = host;
        this.setup = setup;
        this.lives = lives;
        this.surroundings = surroundings;
    }

    /** Returns the name of the host, which stays the same after restarts. */
    @Override
    public String name() {
        return host.name();
    }

    /**
     * Returns the name of the current or last life, which is also the client name of its sessions.
     *
     * @throws IllegalStateException if it was never started
     */
    public String client() {
        return last().client();
    }

    @Override
    public boolean isRunning() {
        return life != null && life.process().isAlive();
    }

    /**
     * Returns the id of the latest process, which may have exited.
     *
     * @throws IllegalStateException if it was never started
     */
    @Override
    public long pid() {
        return last().process().pid();
    }

    /** Starts the process without waiting for it. */
    @Override
    public void start() {
        if (isRunning()) {
            throw new IllegalStateException(name() + " runs already");
        }
        if (life != null) {
            // All events of one life must come before those of the next one.
            life.awaitEnd(KILL_BOUND);
        }
        lifeCount++;
        ClientSettings settings =
                new ClientSettings(
                        name(),
                        name() + '.' + lifeCount,
                        lives.getAsLong(),
                        setup.seed() + lifeCount,
                        setup.workload(),
                        setup.endpoints());
        life = new ClientLife(settings, startProcess(settings), surroundings);
    }

    /** Makes the client release its locks and pause its workload. */
    public void quiet() {
        running().order(Order.QUIET);
    }

    /** Resumes the workload after {@link #quiet}. */
    public void go() {
        running().order(Order.GO);
    }

    /** Suspends the process like {@code kill -STOP}, with all its connections open. */
    public void pause() {
        Programs.pause(pid());
    }

    /** Resumes the process like {@code kill -CONT}. */
    public void resume() {
        Programs.signal(pid(), "CONT");
    }

    /** Kills the process like {@code kill -9}. Returns after its output has been read. */
    @Override
    public void kill() {
        ClientLife victim = running();
        victim.process().destroyForcibly();
        victim.awaitEnd(KILL_BOUND);
    }

    /**
     * Stops the client, which takes at most ten seconds unless it is paused or starved.
     *
     * @return its exit code, or empty if it still runs after the bound
     */
    public Optional<Integer> stop(Duration bound) {
        stop();
        return last().awaitEndWithin(bound);
    }

    /** Orders the client to stop, without waiting for it. */
    @Override
    public void stop() {
        running().order(Order.STOP);
    }

    /** Closes the client's input, as if the driver had died. */
    public void abandon() {
        running().closeInput();
    }

    /**
     * Waits until the process has ended and its output has been read.
     *
     * @return its exit code, which is 128 plus the number of the signal if one ended it
     * @throws IllegalStateException if it still runs after the bound
     */
    @Override
    public int awaitEnd(Duration bound) {
        return last().awaitEnd(bound);
    }

    /** Returns the error output of all lives. */
    public String errors() {
        return Unchecked.get(() -> Files.exists(errorFile()) ? Files.readString(errorFile()) : "");
    }

    /** Kills the process if it runs. */
    @Override
    public void close() {
        if (isRunning()) {
            kill();
        }
    }

    private Path errorFile() {
        return setup.folder().resolve(name() + ".err");
    }

    private Process startProcess(ClientSettings settings) {
        ProcessBuilder builder = new ProcessBuilder(command(settings));
        builder.environment().putAll(setup.environment());
        builder.redirectError(ProcessBuilder.Redirect.appendTo(errorFile().toFile()));
        Unchecked.run(() -> Files.createDirectories(setup.folder()));
        return Unchecked.get(builder::start);
    }

    private List<String> command(ClientSettings settings) {
        List<String> command =
                new ArrayList<>(host.java(JVM_FLAGS, ClientMain.class, settings.toArguments()));
        int classPath = command.indexOf("-cp") + 1;
        setup.patches()
                .forEach(patch -> command.set(classPath, patch + ":" + command.get(classPath)));
        return command;
    }

    private ClientLife last() {
        if (life == null) {
            throw new IllegalStateException(name() + " was never started");
        }
        return life;
    }

    private ClientLife running() {
        if (!isRunning()) {
            throw new IllegalStateException(name() + " is not running");
        }
        return last();
    }
}
