package io.raftlock.cli;

import io.raftlock.server.ExitCode;
import io.raftlock.server.Preflight;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.LogLevel;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.logging.LogQueue;
import io.raftlock.server.raft.NodeRemovedException;
import io.raftlock.server.raft.NodeStartException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Runs a node until the process is stopped. */
@Command(
        name = "server",
        description = "Runs a node until it receives SIGTERM.",
        mixinStandardHelpOptions = true,
        footer = {
            "  raft-lock server --config /etc/raft-lock/node.yaml",
            "  raft-lock server --config /etc/raft-lock/node.yaml --check"
        })
final class ServerCommand implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(ServerCommand.class);

    private static final Duration STOP_LIMIT = Duration.ofSeconds(9);

    private final AtomicReference<@Nullable RaftLockServer> started = new AtomicReference<>();

    /** With which the process ends when the node has stopped. */
    private volatile int exitCode = ExitCode.OK;

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "The node's configuration. Default: the variables RAFT_LOCK_NODE_ID and so on.")
    private @Nullable Path config;

    @Option(
            names = "--check",
            description =
                    "Validate the configuration on this machine and exit, without starting the node. The node may be running.")
    private boolean isCheck;

    @Override
    public Integer call() {
        try {
            if (isCheck) {
                return check();
            }
            return serve();
        } catch (NodeStartException cannotStart) {
            Objects.requireNonNull(spec)
                    .commandLine()
                    .getErr()
                    .println("raft-lock: " + cannotStart.getMessage());
            return cannotStart.getCause() instanceof NodeRemovedException
                    ? ExitCode.REMOVED
                    : ExitCode.CANNOT_START;
        }
    }

    private int serve() throws NodeStartException {
        try {
            ignoreHangup();
            NodeConfig checked = configure();
            checked.server().warnings().forEach(LOG::warn);
            start(checked).awaitStop();
            return exitCode;
        } finally {
            LogQueue.SHARED.flush();
        }
    }

    private int check() throws NodeStartException {
        CommandLine line = Objects.requireNonNull(spec).commandLine();
        Consumer<String> report = text -> line.getErr().println("raft-lock: " + text);
        ConfigLoader loader = ConfigLoader.of(config);
        loader.misspelt(System.getenv().keySet()).forEach(report);
        if (!loader.misreadValues().isEmpty()) {
            loader.misreadValues().forEach(report);
            return ExitCode.CANNOT_START;
        }
        NodeConfig checked = loader.node();
        Optional<LogLevel> unused = loader.logLevel();
        try {
            Preflight.checkForRestart(checked);
        } catch (ConfigException wrong) {
            throw loader.withSource(wrong);
        }
        checked.server().warnings().forEach(report);
        line.getOut().printf("the configuration of node %s is valid%n", checked.server().nodeId());
        return ExitCode.OK;
    }

    /**
     * Rotation hooks send SIGHUP to make a daemon reload its files, which a node does by itself.
     * This uses reflection because the compiler's warning about {@code sun.misc} cannot be
     * suppressed.
     */
    private static void ignoreHangup() {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            signal.getMethod("handle", signal, handler)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance("HUP"),
                            handler.getField("SIG_IGN").get(null));
        } catch (ReflectiveOperationException unsupported) {
            LOG.debug("this JVM cannot change how SIGHUP is handled", unsupported);
        }
    }

    private NodeConfig configure() {
        ConfigLoader loader = ConfigLoader.of(config);
        loader.misreadValues().forEach(LOG::warn);
        loader.misspelt(System.getenv().keySet()).forEach(LOG::warn);
        NodeConfig checked = loader.node();
        try {
            Preflight.check(checked);
        } catch (ConfigException wrong) {
            throw loader.withSource(wrong);
        }
        LogLevelWatch.start(config, loader.logLevel());
        if (!loader.keysFromVariables().isEmpty()) {
            LOG.info(
                    "set by environment variables: {}",
                    String.join(", ", loader.keysFromVariables()));
        }
        return checked;
    }

    private RaftLockServer start(NodeConfig checked) throws NodeStartException {
        Thread hook = new Thread(this::stop, "stop");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            RaftLockServer node = RaftLockServer.start(checked, this::die);
            started.set(node);
            return node;
        } finally {
            if (started.get() == null) {
                Runtime.getRuntime().removeShutdownHook(hook);
            }
        }
    }

    /** Ends the process at once: the node must not go on, not even for an orderly stop. */
    private void die(String what, Throwable cause) {
        if (cause instanceof NodeRemovedException) {
            leave(what);
            return;
        }
        LOG.error("cannot go on and ends at once: {}", what, cause);
        halt(ExitCode.FATAL);
    }

    /**
     * Stops the node in an orderly way, on a thread of its own: the caller is one of the node's.
     */
    private void leave(String what) {
        LOG.warn("stops for good: {}", what);
        exitCode = ExitCode.REMOVED;
        new Thread(this::stop, "leave").start();
    }

    /** Stops the node on a signal. The exit code is then 0, not that of the signal. */
    private void stop() {
        RaftLockServer node = started.get();
        if (node != null) {
            close(node);
        }
        halt(exitCode);
    }

    /**
     * Closes the node, but waits no longer than the limit. A node that is ended early loses nothing
     * that it has acknowledged.
     */
    private static void close(RaftLockServer node) {
        Thread closing = new Thread(node::close, "close");
        closing.setDaemon(true);
        closing.start();
        try {
            closing.join(STOP_LIMIT.toMillis());
        } catch (InterruptedException interrupted) {
            LOG.warn("interrupted while the node stops");
        }
        if (closing.isAlive()) {
            LOG.warn(
                    "the node has not stopped within {} s: ending the process",
                    STOP_LIMIT.toSeconds());
        }
    }

    private static void halt(int code) {
        try {
            LogQueue.SHARED.flush();
        } finally {
            Runtime.getRuntime().halt(code);
        }
    }
}
