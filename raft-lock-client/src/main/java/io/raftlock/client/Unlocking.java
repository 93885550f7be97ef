package io.raftlock.client;

/**
 * An unlock as a try-with-resources resource, so that its exception does not replace one thrown by
 * the body.
 */
interface Unlocking extends AutoCloseable {
    @Override
    void close();
}
