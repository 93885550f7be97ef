package io.raftlock.test;

/** The only node of a cluster for tests. Used by one thread at a time. */
interface TestNode extends AutoCloseable {
    /** Returns where clients reach it, as {@code host:port}. */
    String address();

    /** Ends its service, but keeps its sessions and locks. */
    void stop();

    /** Starts it again at the same address, and raises its tokens. */
    void restart();

    /** Makes its next tokens higher than all that any test cluster has issued. */
    void raiseTokens();

    @Override
    void close();
}
