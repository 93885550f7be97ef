package io.raftlock.cli;

import io.raftlock.server.RaftLockServer;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.logging.NodeLog;
import io.raftlock.server.raft.NodeRemovedException;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.startup.Preflight;
import io.raftlock.server.tls.CertificateStatus;
import io.raftlock.server.tls.NodeTls;
import io.raftlock.server.wire.Sockets;
import io.raftlock.thread.Daemons;
import io.raftlock.thread.ThreadStarts;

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

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(9);

    private final AtomicReference<@Nullable RaftLockServer> runningNode = new AtomicReference<>();

    /** The process's exit code once the node has stopped. */
    private volatile int exitCode = ExitCode.OK;

    @Spec private CommandSpec spec;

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
            return isCheck ? check() : serve();
        } catch (NodeStartException cannotStart) {
            spec.commandLine().getErr().println("raft-lock: " + cannotStart.getMessage());
            return cannotStart.getCause() instanceof NodeRemovedException
                    ? ExitCode.REMOVED
                    : ExitCode.CANNOT_START;
        }
    }

    private int serve() throws NodeStartException {
        try {
            ignoreHangup();
            Sockets.onDirectMemoryExhausted(
                    exhausted -> {
                        LOG.error(
                                "cannot go on and ends at once: raise -XX:MaxDirectMemorySize",
                                exhausted);
                        halt(ExitCode.OUT_OF_MEMORY);
                    });
            NodeLog.QUEUE.keepThread();
            ThreadStarts.OF_PROCESS.onLongWait(this::onNoThreads);
            NodeConfig nodeConfig = configure();
            nodeConfig.warnings().forEach(LOG::warn);
            start(nodeConfig).awaitStop();
            return exitCode;
        } finally {
            NodeLog.flush();
        }
    }

    private int check() throws NodeStartException {
        CommandLine commandLine = spec.commandLine();
        Consumer<String> report = text -> commandLine.getErr().println("raft-lock: " + text);
        ConfigLoader loader = ConfigLoader.of(config);
        loader.misspelt(System.getenv().keySet()).forEach(report);
        NodeConfig nodeConfig = loader.node();
        try {
            Preflight.checkForRestart(nodeConfig);
        } catch (ConfigException invalid) {
            throw loader.withSource(invalid);
        }
        nodeConfig.warnings().forEach(report);
        Preflight.sentinelWarning(nodeConfig).ifPresent(report);
        Preflight.bootstrapWarning(nodeConfig).ifPresent(report);
        nodeConfig.tls().stream()
                .flatMap(tls -> NodeTls.expiryWarnings(tls).stream())
                .map(CertificateStatus::withRemedy)
                .forEach(report);
        commandLine.getOut().printf("the configuration of node %s is valid%n", nodeConfig.nodeId());
        return ExitCode.OK;
    }

    /**
     * Ignores SIGHUP, which would otherwise shut down the JVM. File rotation tools send it to make
     * a daemon reload its files, but a node needs no signal for that. This uses reflection because
     * the compiler's warning about {@code sun.misc} cannot be suppressed.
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

        loader.misspelt(System.getenv().keySet()).forEach(LOG::warn);
        NodeConfig nodeConfig = loader.node();
        try {
            Preflight.check(nodeConfig);
            Preflight.sentinelWarning(nodeConfig).ifPresent(LOG::warn);
            Preflight.bootstrapWarning(nodeConfig).ifPresent(LOG::warn);
        } catch (ConfigException invalid) {
            throw loader.withSource(invalid);
        }
        LogLevelWatch.start(config, loader.logLevel());
        if (!loader.keysFromVariables().isEmpty()) {
            LOG.info(
                    "set by environment variables: {}",
                    String.join(", ", loader.keysFromVariables()));
        }
        return nodeConfig;
    }

    private RaftLockServer start(NodeConfig nodeConfig) throws NodeStartException {
        Thread hook = new Thread(this::stop, "stop");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            RaftLockServer node = RaftLockServer.start(nodeConfig, this::onFatalError);
            runningNode.set(node);
            return node;
        } finally {
            if (runningNode.get() == null) {
                Runtime.getRuntime().removeShutdownHook(hook);
            }
        }
    }

    /**
     * Halts the process, because after a fatal error even an orderly shutdown is unsafe. A node
     * that was merely removed from the cluster shuts down normally.
     */
    private void onFatalError(String message, Throwable cause) {
        if (cause instanceof NodeRemovedException) {
            stopAfterRemoval(message);
            return;
        }
        LOG.error("cannot go on and ends at once: {}", message, cause);
        halt(ExitCode.FATAL);
    }

    /** A node whose work waits for threads may be leading without serving, so it makes way. */
    private void onNoThreads(String message, Throwable cause) {
        RaftLockServer node = runningNode.get();
        if (node == null) {
            LOG.error("cannot start: {}", message, cause);
            halt(ExitCode.CANNOT_START);
        } else {
            node.fail(message, cause);
        }
    }

    /**
     * Shuts down a removed node. Uses a new thread, because the caller is one of the node's own
     * threads.
     */
    private void stopAfterRemoval(String message) {
        LOG.warn("shutting down permanently: {}", message);
        exitCode = ExitCode.REMOVED;
        Thread leave = Daemons.newThread("leave", this::stop);
        leave.setDaemon(false);
        leave.start();
    }

    /**
     * Stops the node and halts the process. After a signal, the exit code is 0 rather than the
     * usual 128 plus the signal number.
     */
    private void stop() {
        RaftLockServer node = runningNode.get();
        if (node != null) {
            close(node);
        }
        halt(exitCode);
    }

    /**
     * Closes the node, waiting at most {@link #STOP_TIMEOUT}. Cutting the shutdown short loses
     * nothing that the node has acknowledged.
     */
    private static void close(RaftLockServer node) {
        Thread closeThread = Daemons.newThread("close", node::close);
        closeThread.start();
        try {
            closeThread.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException interrupted) {
            LOG.warn("interrupted while the node was stopping");
        }
        if (closeThread.isAlive()) {
            LOG.warn(
                    "the node has not stopped within {} s: ending the process",
                    STOP_TIMEOUT.toSeconds());
        }
    }

    private static void halt(int code) {
        try {
            NodeLog.flush();
        } finally {
            Runtime.getRuntime().halt(code);
        }
    }
}
