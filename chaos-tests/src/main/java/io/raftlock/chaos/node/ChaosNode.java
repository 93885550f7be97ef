package io.raftlock.chaos.node;

import io.raftlock.chaos.fault.Victim;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.host.DataFolder;
import io.raftlock.chaos.net.Host;
import io.raftlock.chaos.net.Network;
import io.raftlock.cli.ExitCode;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.cluster.NodeYaml;
import io.raftlock.harness.host.ProgramFailedException;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.ServerProcess;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A node of a run, whose process is restarted after each exit. Owned by one thread, which must call
 * {@link #tick} often.
 */
public final class ChaosNode implements Victim, AutoCloseable {
    /**
     * Delay before a restart, like that of a service manager. Without it a node that cannot start
     * would use much processor time.
     */
    static final Duration RESTART_AFTER = Duration.ofSeconds(1);

    /** How long after a fault the node may still exit because of it. */
    private static final long LATE_EXIT_NANOS = 5_000_000_000L;

    /** Value of {@link #excusedUntilNanos} during a fault. */
    private static final long NO_END = 0;

    private static final Duration TOOL_BOUND = Duration.ofSeconds(5);

    private final Consumer<Boolean> running;
    private final Host host;
    private final NodeSettings settings;
    private final Consumer<Event> events;
    private final DataFolder data;
    private final NodeProgram program;
    private NodeProgram nextProgram;
    private ServerProcess process;
    private boolean runsThisBuild;

    private int life;
    private boolean isWanted;
    private boolean isReported;
    private boolean isExcused;
    private long excusedUntilNanos = NO_END;
    private boolean mayBeRefused;
    private boolean mayBeRemoved;
    private boolean isDue;
    private long dueNanos;

    /**
     * Writes the configuration without starting the node.
     *
     * @param members host names of all nodes, including this one
     * @param running told whether the process runs: before a start or a kill, and after an exit
     * @param events receives each start and exit, on the node's thread
     * @throws IOException if the folders cannot be written
     */
    public ChaosNode(
            Host host,
            List<String> members,
            NodeSettings settings,
            NodeProgram program,
            Consumer<Boolean> running,
            Consumer<Event> events)
            throws IOException {
        this.host = host;
        this.running = running;
        this.settings = settings;
        this.events = events;
        data = new DataFolder(settings.dataDir(), settings.configFile());
        this.program = program;
        nextProgram = program;
        process = newProcess();
        Files.createDirectories(settings.folder());
        Files.createDirectories(settings.journals());
        Files.writeString(settings.configFile(), yaml(members));
    }

    private ServerProcess newProcess() {
        ServerProcess next =
                new ServerProcess(
                        name(),
                        nextProgram.command(host, settings.configFile()),
                        settings.logFile());
        next.environment().putAll(nextProgram.environment());
        return next;
    }

    /** Makes the node run an earlier release until it is upgraded. */
    public void beginWith(Distribution release) {
        nextProgram = program.withBuild(release);
    }

    @Override
    public void upgrade() {
        nextProgram = program;
    }

    /** Whether the last start was with this build, not with an earlier release. */
    public boolean runsThisBuild() {
        return runsThisBuild;
    }

    private String yaml(List<String> members) {
        NodeYaml.Own own =
                new NodeYaml.Own(
                        name(),
                        settings.dataDir(),
                        at(host.address(), Network.RAFT_PORT),
                        at(host.address(), Network.CLIENT_PORT),
                        at(host.address(), Network.ADMIN_PORT));
        List<NodeYaml.Member> all =
                members.stream()
                        .map(
                                each ->
                                        new NodeYaml.Member(
                                                each,
                                                at(each, Network.RAFT_PORT),
                                                at(each, Network.CLIENT_PORT)))
                        .toList();
        return NodeYaml.of(own, all, settings.yaml());
    }

    private static String at(String host, int port) {
        return host + ":" + port;
    }

    @Override
    public String name() {
        return host.name();
    }

    public NodeSettings settings() {
        return settings;
    }

    /** Returns the data folder. Changes take effect at the next start. */
    public DataFolder data() {
        return data;
    }

    /** Returns the number of starts so far. */
    public int life() {
        return life;
    }

    @Override
    public boolean isRunning() {
        return process.isRunning();
    }

    @Override
    public long pid() {
        return process.lastPid();
    }

    /** Starts the process without waiting for it. */
    @Override
    public void start() {
        if (isRunning()) {
            throw new IllegalStateException(name() + " is already running");
        }
        report();
        process = newProcess();
        String journal = settings.journal(name(), life + 1).toString();
        process.environment().put(JournalObserver.VARIABLE, journal);
        running.accept(true);
        process.start();
        runsThisBuild = nextProgram.equals(program);
        life++;
        isWanted = false;
        isReported = false;
        isDue = false;
        events.accept(new Event.NodeStarted(System.nanoTime(), name(), life, process.lastPid()));
        mayBeRefused = !data.isSettled();
        if (data.isLost()) {
            note(Event.Noted.EMPTY_DISK, "life %d begins with an empty disk".formatted(life));
        }
    }

    /** Reports an exit, and restarts a node some time after it exited by itself. */
    public void tick() {
        report();
        if (excusedUntilNanos != NO_END && System.nanoTime() - excusedUntilNanos >= 0) {
            isExcused = false;
        }
        if (isDue && System.nanoTime() - dueNanos >= 0) {
            start();
        }
    }

    /** Sets whether a fault may make the node exit. Such an exit is reported as wanted. */
    @Override
    public void allowExit(boolean expected) {
        report();
        isExcused |= expected;
        excusedUntilNanos = expected ? NO_END : System.nanoTime() + LATE_EXIT_NANOS;
    }

    @Override
    public void allowRemoval(boolean expected) {
        mayBeRemoved = expected;
    }

    /**
     * Kills the process like {@code kill -9}, and waits for its end. It stays down until {@link
     * #start}.
     */
    @Override
    public void kill() {
        report();
        isWanted = true;
        // First, so that peers that see its connections close are already refused.
        running.accept(false);
        process.kill();
        report();
        isDue = false;
    }

    /**
     * Stops the process like {@code kill -TERM}, without waiting. It stays down until {@link
     * #start}.
     */
    @Override
    public void stop() {
        process.terminate();
        isWanted = true;
    }

    /** Suspends the process like {@code kill -STOP}, with all its connections open. */
    public void pause() {
        process.pause();
    }

    /**
     * Waits for the process to exit, and reports it.
     *
     * @return its exit code, which is 128 plus the number of the signal if one ended it
     * @throws IllegalStateException if it does not exit in time or was never started
     */
    @Override
    public int awaitEnd(Duration bound) {
        int code = process.awaitExit(bound);
        report();
        return code;
    }

    /**
     * Takes a thread dump.
     *
     * @return whether the file has the dump. Otherwise the process writes it to its output as soon
     *     as it can
     */
    public boolean threadDump(Path file) {
        List<String> command =
                List.of(Programs.ofJdk("jcmd"), Long.toString(process.pid()), "Thread.print");
        try {
            Programs.Result dump = Programs.run(TOOL_BOUND, command, "", Map.of());
            Files.writeString(file, dump.output());
            if (dump.exitCode() == 0) {
                return true;
            }
        } catch (ProgramFailedException late) {
            // A paused JVM answers the signal below when it is resumed.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (isRunning()) {
            Programs.signal(process.pid(), "QUIT");
        }
        return false;
    }

    /** Returns the last lines of the log. */
    public String logTail(int lines) {
        return process.logTail(lines);
    }

    /** Kills the process if it runs. */
    @Override
    public void close() {
        kill();
    }

    private void report() {
        if (life == 0 || isReported || isRunning()) {
            return;
        }
        isReported = true;
        running.accept(false);
        int exitCode = process.awaitExit(Duration.ZERO);
        boolean isRefused = mayBeRefused && exitCode == ExitCode.CANNOT_START;
        boolean isRemoved = mayBeRemoved && exitCode == ExitCode.REMOVED;
        boolean isExpected = isWanted || isExcused || isRefused || isRemoved;
        events.accept(new Event.NodeEnded(System.nanoTime(), name(), life, exitCode, isExpected));
        if (isRefused) {
            note(Event.Noted.REFUSED, logTail(1));
        }
        if (!isWanted && !isRemoved) {
            isDue = true;
            dueNanos = System.nanoTime() + RESTART_AFTER.toNanos();
        }
    }

    private void note(String kind, String text) {
        events.accept(new Event.Noted(System.nanoTime(), kind, name(), text));
    }
}
