package io.raftlock.host;

import io.raftlock.server.Preflight;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.backup.Founder;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.ConfigOptions;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.logging.LogQueue;
import io.raftlock.server.raft.FatalHandler;
import io.raftlock.server.raft.NodeRemovedException;
import io.raftlock.server.raft.NodeStartException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * A node in the process of another program. If it cannot go on, it ends itself and tells the
 * program, whose process goes on. The program sees this class by reflection alone, so all types
 * here are the JDK's.
 */
public final class HostedNode {
    private static final Logger LOG = LoggerFactory.getLogger(HostedNode.class);

    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

    private final NodeConfig config;
    private final boolean isTemporary;
    private final BiConsumer<String, Throwable> failed;
    private final Thread starting = daemon("raft-lock-start", this::run);

    /** Completed when the node runs, or its start has failed. */
    private final CompletableFuture<RaftLockServer> running = new CompletableFuture<>();

    /** Completed as soon as the start waits for other members, or has ended. */
    private final CompletableFuture<Void> begun = new CompletableFuture<>();

    private final AtomicBoolean hasFailed = new AtomicBoolean();

    private volatile boolean isClosed;

    /** Why the node has ended or is about to; empty before that. */
    private volatile String end = "";

    private HostedNode(
            NodeConfig config, boolean isTemporary, BiConsumer<String, Throwable> failed) {
        this.config = config;
        this.isTemporary = isTemporary;
        this.failed = failed;
    }

    /**
     * Starts a node. Returns when it runs, or when it waits for others to form a new cluster: the
     * program must not wait for them, since they may be started after it.
     *
     * @param options as {@link ConfigOptions} reads them
     * @param isTemporary whether its tokens start above those of all earlier clusters
     * @param failed told what has happened, once, if the node has ended by itself
     * @throws IllegalArgumentException if an option is unknown, missing or malformed
     * @throws Exception if the node cannot start; the message says why, and what to do
     */
    public static HostedNode start(
            Map<String, String> options, boolean isTemporary, BiConsumer<String, Throwable> failed)
            throws Exception {
        NodeConfig config = read(options);
        Preflight.check(config);
        HostedNode node = new HostedNode(config, isTemporary, failed);
        node.start();
        return node;
    }

    private static NodeConfig read(Map<String, String> options) {
        try {
            return ConfigOptions.readNode(options);
        } catch (ConfigException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    private void start() throws Exception {
        starting.start();
        try {
            begun.get();
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof Exception cause ? cause : failure;
        } catch (InterruptedException interrupted) {
            close();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the node started", interrupted);
        }
    }

    private void run() {
        try {
            if (isTemporary) {
                try (Founder founder = Founder.open(config)) {
                    founder.raiseTokensToClock();
                }
            }
            running.complete(RaftLockServer.startEmbedded(config, new Events()));
            begun.complete(null);
        } catch (NodeStartException | RuntimeException | Error failure) {
            running.completeExceptionally(failure);
            if (!begun.completeExceptionally(failure) && !isClosed) {
                tell(String.valueOf(failure.getMessage()), failure);
            }
        }
    }

    private final class Events implements FatalHandler {
        @Override
        public void waiting() {
            begun.complete(null);
        }

        /** Ends the node on a thread of its own, as the caller is one of the node's. */
        @Override
        public void fatal(String what, Throwable cause) {
            if (hasFailed.compareAndSet(false, true)) {
                end = "has failed: " + what;
                daemon("raft-lock-end", () -> end(what, cause)).start();
            }
        }
    }

    private void end(String what, Throwable cause) {
        try {
            RaftLockServer node = running.join();
            if (cause instanceof NodeRemovedException) {
                node.close();
            } else {
                node.abort();
            }
        } catch (CompletionException notStarted) {
            // The start says why.
            return;
        }
        if (!isClosed) {
            tell(what, cause);
        }
    }

    private void tell(String what, Throwable cause) {
        end = "has failed: " + what;
        LOG.error(
                "node {} has stopped after a fatal error: {}",
                config.server().nodeId(),
                what,
                cause);
        LogQueue.SHARED.flush();
        failed.accept(what, cause);
    }

    /** Returns whether the node leads or follows a leader. */
    public boolean isServing() {
        return end.isEmpty() && isRunning() && running.join().health().isServing();
    }

    /** Returns one line on what the node does. */
    public String status() {
        if (!end.isEmpty()) {
            return config.server().nodeId() + ' ' + end;
        }
        return isRunning()
                ? running.join().health().text()
                : config.server().nodeId() + " waits for other members";
    }

    private boolean isRunning() {
        return running.isDone() && !running.isCompletedExceptionally();
    }

    /**
     * Stops the node as {@link RaftLockServer#close} does. Waits no longer than ten seconds: a node
     * whose disk blocks it may need more.
     */
    public void close() {
        isClosed = true;
        end = end.isEmpty() ? "has stopped" : end;
        Thread stopping = daemon("raft-lock-stop", this::stop);
        stopping.start();
        try {
            stopping.join(STOP_LIMIT.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (stopping.isAlive()) {
            LOG.warn(
                    "node {} has not stopped yet, and is still shutting down",
                    config.server().nodeId());
        }
        LogQueue.SHARED.flush();
    }

    private void stop() {
        if (!running.isDone()) {
            // Ends the wait for other members.
            starting.interrupt();
        }
        try {
            running.join().close();
        } catch (CompletionException notStarted) {
            LOG.debug("node {} had not started", config.server().nodeId(), notStarted);
        }
    }

    private static Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        // The engine finds its services with it, and so do the threads that it starts.
        thread.setContextClassLoader(HostedNode.class.getClassLoader());
        return thread;
    }
}
