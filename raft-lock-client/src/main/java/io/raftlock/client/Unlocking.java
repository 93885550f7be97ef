package io.raftlock.client;

/**
 * Releases a lock at the end of a try-with-resources statement. If both the body and the release
 * throw, the exception from the body is propagated, whereas a {@code finally} block would lose it.
 */
interface Unlocking extends AutoCloseable {
    @Override
    void close();
}
