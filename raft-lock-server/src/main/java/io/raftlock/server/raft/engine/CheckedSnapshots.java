package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import com.google.protobuf.Message;

import io.raftlock.server.format.DamagedSnapshotException;
import io.raftlock.server.format.Formats;
import io.raftlock.server.format.FutureFormatException;
import io.raftlock.server.logging.LogThrottle;
import io.raftlock.server.raft.storage.DiskFault;
import io.raftlock.server.raft.storage.SnapshotFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The engine's snapshots on disk. A snapshot from the leader replaces the node's own only after it
 * has been verified: otherwise the node could be left with only a damaged snapshot.
 *
 * <p>A snapshot that cannot be written is no reason to stop, as the log still works. But the engine
 * stops the node on some disk errors, and ignores others. So this class hides disk errors from the
 * engine, and reports only that the snapshot failed.
 */
class CheckedSnapshots extends LocalSnapshotStorage {
    private static final Logger LOG = LoggerFactory.getLogger(CheckedSnapshots.class);

    /** The directory in which the engine keeps a snapshot until it is complete. */
    static final String DRAFT = "temp";

    /**
     * The delay before a failed transfer is reported. Without it, the leader would resend the whole
     * snapshot at once.
     */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private final RaftOptions options;

    private final Path draftDirectory;

    private final LogThrottle warnings = new LogThrottle(LOG_INTERVAL);

    /** The transfer that was started last, if any. */
    private volatile @Nullable CheckedCopier latestCopier;

    CheckedSnapshots(String uri, RaftOptions options) {
        super(uri, "", options);
        this.options = options;
        this.draftDirectory = Path.of(uri, DRAFT);
    }

    /** Returns a writer for a snapshot of this node. */
    @Override
    public SnapshotWriter create() {
        deleteDraft();
        return new LocalWriter();
    }

    /** Returns a writer for a snapshot from the leader. */
    @Override
    public SnapshotWriter create(boolean fromEmpty) {
        deleteDraft();
        return new ReceivedWriter(latestCopier);
    }

    /**
     * Deletes any incomplete snapshot. If that fails, the writer fails too and reports the error.
     */
    private void deleteDraft() {
        try {
            TemporaryFolder.delete(draftDirectory);
        } catch (IOException failure) {
            LOG.debug("Cannot delete the incomplete snapshot {}", draftDirectory, failure);
        }
    }

    @Override
    public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions options) {
        CheckedCopier copier = new CheckedCopier();
        copier.setStorage(this);
        if (!copier.init(SnapshotAddress.escape(uri), options)) {
            return null;
        }
        latestCopier = copier;
        copier.start();
        return copier;
    }

    private boolean isIntact(Path file) {
        try {
            SnapshotFile.check(file, Formats.NEWEST);
            return true;
        } catch (FutureFormatException newerFormat) {
            // The file is not damaged. Loading it will tell the operator which version to run.
            return true;
        } catch (IOException | DamagedSnapshotException damage) {
            logFailure(damage);
            return false;
        }
    }

    /**
     * Logs a failed transfer, with rate limiting. Checks the disk first, because a full disk also
     * makes a snapshot look damaged.
     */
    private void logFailure(Exception failure) {
        if (!warnings.tryAcquire()) {
            return;
        }
        if (failure instanceof DamagedSnapshotException
                && DiskFault.seenOn(draftDirectory) == null) {
            LOG.error(
                    "The snapshot that the leader sent is damaged ({}): this node keeps its own"
                            + " state and retries until it receives an intact one, at the latest when"
                            + " the leader takes its next snapshot. Do not stop the leader before that",
                    failure.getMessage());
        } else {
            LOG.error(
                    "The snapshot that the leader sent could not be written ({}): this node keeps"
                            + " its own state and retries",
                    DiskFault.reason(draftDirectory, failure));
        }
    }

    /** A writer whose first {@code close} replaces the last snapshot with the new one. */
    private abstract class CheckedWriter extends LocalSnapshotWriter {
        private boolean isClosed;

        CheckedWriter() {
            super(draftDirectory.toString(), CheckedSnapshots.this, options);
        }

        @Override
        public boolean saveMeta(SnapshotMeta meta) {
            return isClosed || super.saveMeta(meta);
        }

        @Override
        public boolean sync() throws IOException {
            Files.createDirectories(draftDirectory);
            return super.sync();
        }

        @Override
        public void close(boolean keepDataOnError) throws IOException {
            if (!isClosed) {
                isClosed = true;
                super.close(keepDataOnError);
                if (isOk() && getLastSnapshotIndex() != getSnapshotIndex()) {
                    throw new IOException("the engine did not replace the last snapshot");
                }
            }
        }
    }

    private final class LocalWriter extends CheckedWriter {
        /**
         * Adds the file and immediately replaces the last snapshot with the new one, so that
         * nothing is left that could fail when the engine closes the writer.
         *
         * @throws UncheckedIOException if the replacement fails, so that the engine is notified
         */
        @Override
        public boolean addFile(String name, @Nullable Message meta) {
            try {
                if (!super.addFile(name, meta) || !saveMeta(getCurrentMeta())) {
                    return false;
                }
                close();
                return true;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    private final class ReceivedWriter extends CheckedWriter {
        private final @Nullable CheckedCopier copier;

        ReceivedWriter(@Nullable CheckedCopier copier) {
            this.copier = copier;
        }

        @Override
        public boolean addFile(String name, @Nullable Message meta) {
            return (!name.equals(SnapshotFile.NAME) || isAccepted(draftDirectory.resolve(name)))
                    && super.addFile(name, meta);
        }

        private boolean isAccepted(Path file) {
            if (copier != null && copier.isCancelled()) {
                // After a cancellation, the engine tries to add the partly received file.
                return false;
            }
            return isIntact(file) || markFailed();
        }

        @Override
        public boolean sync() {
            try {
                return super.sync() || markFailed();
            } catch (IOException failure) {
                logFailure(failure);
                return markFailed();
            }
        }

        /**
         * Closes the writer and reports any failure to the copier. Otherwise the engine would load
         * the previous snapshot instead of this one.
         */
        @Override
        public void close(boolean keepDataOnError) {
            try {
                super.close(keepDataOnError);
            } catch (IOException failure) {
                logFailure(failure);
                markFailed();
            }
        }

        /** Marks the transfer as failed, and always returns false. */
        private boolean markFailed() {
            if (copier != null) {
                copier.markFailed();
            }
            return false;
        }
    }

    /** Receives a snapshot. */
    private final class CheckedCopier extends LocalSnapshotCopier {
        private final CountDownLatch cancellation = new CountDownLatch(1);
        private volatile boolean hasFailed;
        private volatile Future<?> transfer = CompletableFuture.completedFuture(true);

        boolean isCancelled() {
            return cancellation.getCount() == 0;
        }

        /** Marks the received snapshot as unusable, so that it is sent again. */
        void markFailed() {
            hasFailed = true;
            if (isOk()) {
                setError(RaftError.EAGAIN, "this node could not install the snapshot");
            }
        }

        /**
         * Replaces EIO with EAGAIN. EIO would make the engine stop this node, whether the error
         * came from this node's disk or from the leader's.
         */
        @Override
        public void setError(RaftError error, String format, Object... arguments) {
            RaftError nonFatalError = error == RaftError.EIO ? RaftError.EAGAIN : error;
            super.setError(isCancelled() ? RaftError.ECANCELED : nonFatalError, format, arguments);
        }

        /**
         * Replaces EIO with EAGAIN. The engine calls this overload for the leader's errors and for
         * local write failures; a local failure has the message "EIO".
         */
        @Override
        public void setError(int code, String format, Object... arguments) {
            if (code != RaftError.EIO.getNumber()) {
                super.setError(code, format, arguments);
                return;
            }
            if (format.equals(RaftError.EIO.name())) {
                hasFailed = true;
                logFailure(new IOException("see the engine's message above"));
            }
            super.setError(RaftError.EAGAIN.getNumber(), format, arguments);
        }

        /**
         * Starts the transfer, and hides its future from the engine. If the engine could cancel the
         * future, it would begin the next snapshot while the transfer thread still writes or
         * deletes the draft directory, which all snapshots share. {@link #cancel} still ends that
         * thread, by aborting the download.
         */
        @Override
        public void start() {
            super.start();
            transfer = (Future<?>) PrivateMember.COPIER_FUTURE.get(this);
            PrivateMember.COPIER_FUTURE.set(this, CompletableFuture.completedFuture(true));
        }

        @Override
        public void join() throws InterruptedException {
            try {
                transfer.get();
            } catch (ExecutionException failure) {
                // If this method threw, the engine would wait for the transfer forever.
                logFailure(failure);
                markFailed();
            }
            if (hasFailed) {
                cancellation.await(PAUSE_AFTER_FAILURE.toMillis(), TimeUnit.MILLISECONDS);
            }
        }

        @Override
        public void cancel() {
            cancellation.countDown();
            super.cancel();
        }
    }
}
