package io.raftlock.server.history;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the history store open: reopens it some time after a failure, and replaces a store that is
 * damaged or belongs to another cluster. Owned by the history thread.
 */
final class StoreKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreKeeper.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Path directory;
    private final long sizeBytes;
    private @Nullable Recorder recorder;
    private long nextRetryNanos = System.nanoTime();
    private boolean isInOutage;

    StoreKeeper(Path directory, long sizeBytes) {
        this.directory = directory;
        this.sizeBytes = sizeBytes;
    }

    /** Returns the recorder, or null if the store is closed. */
    @Nullable Recorder current() {
        return recorder;
    }

    /**
     * Opens the store if it is closed and a retry is due, and replaces it if it is damaged or
     * belongs to another cluster.
     */
    void open(String clusterId) throws IOException {
        if (recorder == null && System.nanoTime() - nextRetryNanos >= 0) {
            try {
                recorder = Recorder.open(directory, sizeBytes);
            } catch (DamagedStoreException damage) {
                replace("is damaged (" + damage.getMessage() + ")");
            }
        }
        if (recorder != null && !recorder.tryBindToCluster(clusterId)) {
            replace("belongs to another cluster");
        }
    }

    private void replace(String why) throws IOException {
        LOG.warn("the history in {} {}: starting an empty one", directory, why);
        close();
        HoldStore.delete(directory);
        recorder = Recorder.open(directory, sizeBytes);
    }

    /** Logs the end of an outage, if there was one. */
    void logRecovery() {
        if (isInOutage) {
            isInOutage = false;
            LOG.info("recording history again");
        }
    }

    /**
     * Handles a failure by closing the store, which loses uncommitted changes. A damaged store is
     * replaced at once; any other is reopened later.
     */
    void onFailure(Throwable failure) {
        close();
        nextRetryNanos = System.nanoTime() + RETRY_NANOS;
        if (failure instanceof DamagedStoreException) {
            try {
                replace("is damaged (" + failure.getMessage() + ")");
                return;
            } catch (IOException replaceFailure) {
                failure.addSuppressed(replaceFailure);
            }
        }
        logOutage(failure.toString());
        LOG.debug("cannot record or search the history", failure);
    }

    /** Logs the first cause of each outage. */
    void logOutage(String why) {
        if (!isInOutage) {
            isInOutage = true;
            LOG.warn("cannot record history in {} ({}): locks are not affected", directory, why);
        }
    }

    @Override
    public void close() {
        Recorder openRecorder = recorder;
        recorder = null;
        if (openRecorder != null) {
            openRecorder.close();
        }
    }
}
