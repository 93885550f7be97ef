package io.raftlock.client;

/**
 * Releases a lock at the end of a try-with-resources statement. Unlike in a {@code finally} block,
 * an exception from the release does not replace one thrown by the body.
 */
interface Unlocking extends AutoCloseable {
    @Override
    void close();
}
