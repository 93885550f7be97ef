package io.raftlock.server.backup;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.raft.storage.Disks;
import io.raftlock.thread.TimerThread;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Serves backups to operators in parts. Each backup is spooled to a file in the data directory. The
 * file is deleted after one to two minutes without reads. A fully read file is also deleted when
 * the next backup begins. A dedicated thread owns the files; requests may come from any thread.
 */
public final class Backups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

    /**
     * The maximum size of a part, which leaves room in a frame for the other fields of the
     * response.
     */
    static final int PART_BYTES = 60_000;

    /**
     * The offset with which a new backup is requested from a node that has lost its files. Such a
     * node must be asked explicitly, as it cannot tell whether a leader has a newer state.
     */
    public static final long FROM_MEMORY = -1;

    /** The maximum number of backups that can be downloaded at once. */
    static final int MAX_OPEN = 4;

    private static final Duration MAX_IDLE = Duration.ofMinutes(1);

    private final String cluster;
    private final ReplicatedLog log;
    private final SpoolFile.Location location;
    private final long maxIdleNanos;
    private final Map<Long, SpoolFile> openFiles = new LinkedHashMap<>();
    private final ScheduledThreadPoolExecutor executor = new TimerThread("backup");

    /**
     * Creates the backup service of a node.
     *
     * @param cluster the cluster name
     * @param directory where to create the spool files
     * @param minFreeBytes the disk space that the spool files must leave free
     */
    public Backups(String cluster, ReplicatedLog log, Path directory, long minFreeBytes) {
        this(cluster, log, new SpoolFile.Location(directory, minFreeBytes), MAX_IDLE);
    }

    Backups(String cluster, ReplicatedLog log, SpoolFile.Location location, Duration maxIdle) {
        this.cluster = cluster;
        this.log = log;
        this.location = location;

        this.maxIdleNanos = maxIdle.toNanos();
    }

    /**
     * Responds with the requested part. A backup id of 0 starts a new backup, which includes
     * everything committed before the request.
     */
    public void read(Request.ReadBackup request, Consumer<Response> responder) {
        Optional<Instant> lossTime = log.timeSinceDataLoss().map(Instant.now()::minus);
        if (request.backup() != 0) {
            runOnBackupThread(() -> readPart(request.backup(), request.offset()), responder);
        } else if (lossTime.isPresent() && request.offset() == FROM_MEMORY) {
            runOnBackupThread(() -> startBackup(lossTime.get(), fallbackLocation()), responder);
        } else if (log.isLeading()) {
            log.confirmLeadership(
                    isConfirmed -> {
                        if (isConfirmed) {
                            runOnBackupThread(
                                    () -> startBackup(Instant.now(), location), responder);
                        } else {
                            responder.accept(new Response.NotLeader(""));
                        }
                    });
        } else {
            responder.accept(new Response.NotLeader(""));
        }
    }

    private void runOnBackupThread(Supplier<Response> task, Consumer<Response> responder) {
        try {
            executor.execute(() -> responder.accept(task.get()));
        } catch (RejectedExecutionException stopping) {
            responder.accept(new Response.NotLeader(""));
        }
    }

    /** Without a log, no space has to stay free. The data directory may be gone, or full. */
    private SpoolFile.Location fallbackLocation() {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        return new SpoolFile.Location(
                Files.isWritable(temporary)
                        ? temporary
                        : Disks.nearestExisting(location.directory()),
                0);
    }

    private Response startBackup(Instant taken, SpoolFile.Location spool) {
        closeIdleFiles();
        // A finished download is kept only in case its last response was lost.
        openFiles.values().removeIf(SpoolFile::closeIfFullyRead);
        if (openFiles.size() >= MAX_OPEN) {
            return new Response.Refused(
                    ErrorCode.BUSY,
                    "%s backups are being read: wait a minute and try again".formatted(MAX_OPEN));
        }
        Backup backup =
                Backup.of(
                        cluster,
                        taken,
                        log.read(LockStateMachine::snapshot).withoutSessionSecrets());
        try {
            SpoolFile file = SpoolFile.write(spool, backup::write);
            // Random, so that another node cannot mistake the id for one of its own.
            long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
            openFiles.put(id, file);
            closeWhenIdle(id);
            LOG.info(
                    "A backup is being read: {} bytes, with everything up to entry {}",
                    file.length(),
                    backup.state().appliedIndex());
            return readPart(id, 0);
        } catch (IOException failure) {
            LOG.warn("A backup cannot be written", failure);
            return new Response.Refused(
                    ErrorCode.CHANGE_REFUSED,
                    log.timeSinceDataLoss().isPresent()
                            ? "the node must first write the backup to %s, and cannot (%s): free up disk space there"
                                    .formatted(spool.directory(), failure.getMessage())
                            : ("the leader must first write the backup to its own disk, and cannot (%s):"
                                            + " free up disk space there, or transfer leadership to another node")
                                    .formatted(failure.getMessage()));
        }
    }

    private Response readPart(long id, long offset) {
        SpoolFile file = openFiles.get(id);
        if (file == null || offset < 0 || offset > file.length()) {
            return new Response.Refused(ErrorCode.MALFORMED, "this node no longer has that backup");
        }
        try {
            return new Response.BackupPart(
                    id, file.length(), new Bytes(file.read(offset, PART_BYTES)));
        } catch (IOException failure) {
            LOG.warn("A backup cannot be read", failure);
            return new Response.Refused(
                    ErrorCode.CHANGE_REFUSED,
                    "the leader cannot read the backup from its disk (%s)"
                            .formatted(failure.getMessage()));
        }
    }

    private void closeWhenIdle(long id) {
        executor.schedule(
                () -> {
                    closeIdleFiles();
                    if (openFiles.containsKey(id)) {
                        closeWhenIdle(id);
                    }
                },
                maxIdleNanos,
                TimeUnit.NANOSECONDS);
    }

    private void closeIdleFiles() {
        openFiles.values().removeIf(file -> file.closeIfIdle(maxIdleNanos));
    }

    @Override
    public void close() {
        executor.shutdownNow();
        try {
            if (executor.awaitTermination(1, TimeUnit.SECONDS)) {
                openFiles.values().forEach(SpoolFile::close);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
