package io.raftlock.spring.boot;

import io.raftlock.client.LockException;
import io.raftlock.client.RaftLockClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * Connects the client in the background, so that the application's first lock does not wait for
 * that.
 */
final class EarlyConnection {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyConnection.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private EarlyConnection() {}

    /** Returns at once. Opens no session, and leaves any failure for the first lock to report. */
    static void start(RaftLockClient client) {
        Thread thread = new Thread(() -> connect(client), "raft-lock-connect");
        thread.setDaemon(true);
        try {
            thread.start();
        } catch (OutOfMemoryError noThread) {
            LOG.debug("No thread is available to connect early", noThread);
        }
    }

    private static void connect(RaftLockClient client) {
        try {
            LOG.debug("Connected to the cluster in {}", client.ping(TIMEOUT));
        } catch (LockException | IllegalStateException failure) {
            LOG.debug("Could not connect early", failure);
        }
    }
}
