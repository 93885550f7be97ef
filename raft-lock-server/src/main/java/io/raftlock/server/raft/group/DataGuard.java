package io.raftlock.server.raft.group;

import io.raftlock.server.logging.LogThrottle;
import io.raftlock.server.raft.FatalHandler;
import io.raftlock.server.raft.storage.OpenFiles;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Takes a node out of its cluster when files that it cannot replace are deleted while it runs.
 *
 * <p>The engine stops, but the process does not exit, not even on a later fatal error. Its memory
 * may have the last copy of the state, and a service manager would restart it with an empty
 * directory. One thread calls {@link #check}; any thread may call the other methods.
 */
final class DataGuard implements FatalHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DataGuard.class);

    /** What the operator is told about a loss, and when it was noticed. */
    record Loss(String message, long noticedNanos) {
        Duration age() {
            return Duration.ofNanos(System.nanoTime() - noticedNanos);
        }
    }

    private record Watched(OpenFiles files, LongSupplier snapshotIndex, Runnable takeSnapshot) {}

    private final String nodeId;
    private final FatalHandler fatalHandler;
    private final Runnable stopEngine;
    private final AtomicReference<@Nullable Loss> loss = new AtomicReference<>();
    private final LogThrottle warnings = new LogThrottle(Duration.ofMinutes(1));
    private volatile @Nullable Watched watched;
    private volatile boolean needsSnapshot;

    // Owned by the thread that checks.
    private boolean wasSnapshotMissing;

    /**
     * Creates a guard that watches nothing yet.
     *
     * @param fatalHandler receives the fatal errors of a node that has its files
     * @param stopEngine starts to stop the engine, without waiting for it
     */
    DataGuard(String nodeId, FatalHandler fatalHandler, Runnable stopEngine) {
        this.nodeId = nodeId;
        this.fatalHandler = fatalHandler;
        this.stopEngine = stopEngine;
    }

    /**
     * Starts watching the files.
     *
     * @param takeSnapshot requests a snapshot, without waiting for it
     */
    void watch(OpenFiles files, LongSupplier snapshotIndex, Runnable takeSnapshot) {
        watched = new Watched(files, snapshotIndex, takeSnapshot);
    }

    Optional<Loss> loss() {
        return Optional.ofNullable(loss.get());
    }

    /** Whether the snapshot is gone, so that the next one must not wait for more entries. */
    boolean needsSnapshot() {
        return needsSnapshot;
    }

    /** Checks the files, and replaces those that can be replaced. May block on the disk. */
    void check() {
        Watched node = watched;
        try {
            if (node != null && loss.get() == null) {
                node.files().maintain().ifPresentOrElse(this::onLost, () -> checkSnapshot(node));
            }
        } catch (RuntimeException failure) {
            if (warnings.tryAcquire()) {
                LOG.warn("The files of this node cannot be checked", failure);
            }
        }
    }

    private void checkSnapshot(Watched node) {
        boolean isMissing = node.files().isSnapshotLost(node.snapshotIndex().getAsLong());
        // Look twice, because the engine may have been replacing the snapshot.
        boolean isLost = isMissing && wasSnapshotMissing;
        wasSnapshotMissing = isMissing;
        if (isLost && !needsSnapshot) {
            LOG.warn(
                    "The snapshot of this node was deleted or emptied. It takes a new one as soon as"
                            + " it has applied another entry: do not stop it before \"Snapshot taken\"");
        }
        needsSnapshot = isLost;
        if (isLost) {
            node.takeSnapshot().run();
        }
    }

    private void onLost(Path file) {
        String message =
                ("node %s has lost %s, and no longer votes or stores entries: if the cluster has no"
                                + " leader, run \"raft-lock backup\" before you stop any node (see \"Files"
                                + " were deleted\" in docs/operate/runbook.md)")
                        .formatted(nodeId, file);
        if (loss.compareAndSet(null, new Loss(message, System.nanoTime()))) {
            LOG.error(message);
            stopEngine.run();
        }
    }

    /** Passes the error on, unless lost files may have caused it. */
    @Override
    public void fatal(String message, Throwable cause) {
        try {
            Watched node = watched;
            if (node != null && loss.get() == null) {
                node.files().findLost().ifPresent(this::onLost);
            }
        } finally {
            if (loss.get() == null) {
                fatalHandler.fatal(message, cause);
            } else {
                // The message may advise a restart, which would discard the state in memory.
                LOG.warn("The node stays up to serve backups despite {}", cause.toString());
            }
        }
    }
}
