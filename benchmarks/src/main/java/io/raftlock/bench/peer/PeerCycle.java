package io.raftlock.bench.peer;

/** How one caller acquires and releases a lock. For one thread, always the same one. */
public interface PeerCycle {
    /**
     * Runs the task under the lock.
     *
     * @throws Exception of the system's client
     */
    void run(Runnable task) throws Exception;
}
