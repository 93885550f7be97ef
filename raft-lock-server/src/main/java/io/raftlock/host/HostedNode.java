package io.raftlock.host;

import io.raftlock.server.RaftLockServer;
import io.raftlock.server.backup.Founder;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.ConfigOptions;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.logging.NodeLog;
import io.raftlock.server.raft.FatalHandler;
import io.raftlock.server.raft.NodeRemovedException;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.startup.Preflight;
import io.raftlock.thread.Daemons;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * A node embedded in another application's process. After a fatal error, it stops and notifies the
 * application, which keeps running. The application calls this class only by reflection, so the
 * signatures of its public methods use no raft-lock type except this one.
 */
public final class HostedNode {
    private static final Logger LOG = LoggerFactory.getLogger(HostedNode.class);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final NodeConfig config;
    private final boolean isTemporary;
    private final BiConsumer<String, Throwable> onFailure;

    /** Its start is never postponed: without threads, the application gets the error at once. */
    private final Thread startupThread =
            withOwnLoader(Daemons.factory("raft-lock-start").newThread(this::startServer));

    /** Completes when the node is running or has failed to start. */
    private final CompletableFuture<RaftLockServer> serverFuture = new CompletableFuture<>();

    /** Completes when startup finishes, fails or begins to wait for other members. */
    private final CompletableFuture<Void> startedOrWaiting = new CompletableFuture<>();

    private final AtomicBoolean hasFailed = new AtomicBoolean();

    private volatile boolean isClosed;

    /** Why the node has stopped or is stopping; empty until then. */
    private volatile String stopReason = "";

    private HostedNode(
            NodeConfig config, boolean isTemporary, BiConsumer<String, Throwable> onFailure) {
        this.config = config;
        this.isTemporary = isTemporary;
        this.onFailure = onFailure;
    }

    /**
     * Starts a node. Returns once it is running or is waiting for other members to form a new
     * cluster. This method does not wait for those members, because they may be started only after
     * it returns.
     *
     * @param options the configuration, in the form that {@link ConfigOptions} reads
     * @param isTemporary whether this is a temporary node, which derives its first fencing token
     *     from the clock so that its tokens exceed those of all earlier clusters
     * @param onFailure called once, with a message and the cause, if the node stops on its own
     * @throws IllegalArgumentException if an option is unknown, missing or malformed, or the
     *     options would leave the node open unasked
     * @throws Exception if the node cannot start; the message says why, and what to do
     */
    public static HostedNode start(
            Map<String, String> options,
            boolean isTemporary,
            BiConsumer<String, Throwable> onFailure)
            throws Exception {
        NodeConfig config = readConfig(options);
        Preflight.check(config);
        Preflight.sentinelWarning(config).ifPresent(LOG::warn);
        Preflight.bootstrapWarning(config).ifPresent(LOG::warn);
        HostedNode node = new HostedNode(config, isTemporary, onFailure);
        node.start();
        return node;
    }

    private static NodeConfig readConfig(Map<String, String> options) {
        try {
            return ConfigOptions.read(options);
        } catch (ConfigException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    private void start() throws Exception {
        startupThread.start();
        try {
            startedOrWaiting.get();
        } catch (ExecutionException failure) {
            Exception cause = failure.getCause() instanceof Exception thrown ? thrown : failure;
            throw cause.getCause() instanceof ConfigException refusal
                    ? new IllegalArgumentException(refusal.getMessage(), refusal)
                    : cause;
        } catch (InterruptedException interrupted) {
            close();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the node started", interrupted);
        }
    }

    private void startServer() {
        try {
            if (isTemporary) {
                try (Founder founder = Founder.open(config)) {
                    founder.raiseTokensToClock();
                }
            }
            serverFuture.complete(RaftLockServer.startEmbedded(config, new NodeEventHandler()));
            startedOrWaiting.complete(null);
        } catch (NodeStartException | RuntimeException | Error failure) {
            serverFuture.completeExceptionally(failure);
            if (!startedOrWaiting.completeExceptionally(failure) && !isClosed) {
                reportFailure(String.valueOf(failure.getMessage()), failure);
            }
        }
    }

    private final class NodeEventHandler implements FatalHandler {
        @Override
        public void waiting() {
            startedOrWaiting.complete(null);
        }

        /** Stops the node on a new thread, because the caller is one of the node's own threads. */
        @Override
        public void fatal(String message, Throwable cause) {
            if (hasFailed.compareAndSet(false, true)) {
                stopReason = "has failed: " + message;
                newDaemonThread("raft-lock-end", () -> stopAfterFailure(message, cause)).start();
            }
        }
    }

    private void stopAfterFailure(String message, Throwable cause) {
        try {
            RaftLockServer node = serverFuture.join();
            if (cause instanceof NodeRemovedException) {
                node.close();
            } else {
                node.abort();
            }
        } catch (CompletionException notStarted) {
            // The startup thread reports this failure.
            return;
        }
        if (!isClosed) {
            reportFailure(message, cause);
        }
    }

    private void reportFailure(String message, Throwable cause) {
        stopReason = "has failed: " + message;
        LOG.error("node {} has stopped after a fatal error: {}", config.nodeId(), message, cause);
        NodeLog.flush();
        onFailure.accept(message, cause);
    }

    /** Returns whether the node is serving: it is either the leader or a follower of one. */
    public boolean isServing() {
        return stopReason.isEmpty() && isRunning() && serverFuture.join().health().isServing();
    }

    /** Returns a one-line description of the node's state. */
    public String status() {
        if (!stopReason.isEmpty()) {
            return config.nodeId() + ' ' + stopReason;
        }
        return isRunning()
                ? serverFuture.join().health().text()
                : config.nodeId()
                        + (config.mayBootstrap()
                                ? " waits for other members"
                                : " has no data, and waits for its cluster; to begin a new one, deploy once with \"bootstrap: true\"");
    }

    private boolean isRunning() {
        return serverFuture.state() == Future.State.SUCCESS;
    }

    /**
     * Stops the node as {@link RaftLockServer#close} does. Waits at most ten seconds, so a node
     * blocked on its disk may still be stopping when this returns.
     */
    public void close() {
        isClosed = true;
        stopReason = stopReason.isEmpty() ? "has stopped" : stopReason;
        CompletableFuture<Void> stopped =
                CompletableFuture.runAsync(
                        this::stop, task -> newDaemonThread("raft-lock-stop", task).start());
        try {
            stopped.get(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failure) {
            LOG.error("node {} failed to stop", config.nodeId(), failure.getCause());
        } catch (InterruptedException | TimeoutException notYet) {
            if (notYet instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            LOG.warn("node {} has not stopped yet, and is still shutting down", config.nodeId());
        }
        NodeLog.flush();
    }

    private void stop() {
        if (!serverFuture.isDone()) {
            // Ends the wait for other members.
            startupThread.interrupt();
        }
        try {
            serverFuture.join().close();
        } catch (CompletionException notStarted) {
            LOG.debug("node {} had not started", config.nodeId(), notStarted);
        }
    }

    private static Thread newDaemonThread(String name, Runnable task) {
        return withOwnLoader(Daemons.newThread(name, task));
    }

    private static Thread withOwnLoader(Thread thread) {
        // The engine, and the threads that it starts, load services through this class loader.
        thread.setContextClassLoader(HostedNode.class.getClassLoader());
        return thread;
    }
}
