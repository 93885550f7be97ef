package io.raftlock.chaos.fault;

import java.time.Duration;

/** A process into which faults are injected: a node or a client. Owned by the driver's thread. */
public interface Victim {
    /** Returns the name of its host. */
    String name();

    boolean isRunning();

    /** Returns the id of the process that was started last, which may have exited. */
    long pid();

    /**
     * Kills the process like {@code kill -9}, and waits for its end. It stays down until {@link
     * #start}.
     */
    void kill();

    /** Asks the process to stop, without waiting. It stays down until {@link #start}. */
    void stop();

    /**
     * Waits for the process to exit.
     *
     * @return its exit code
     * @throws IllegalStateException if the process does not exit in time
     */
    int awaitEnd(Duration bound);

    void start();

    /** Makes a node run this build from its next start on. Clients always do. */
    default void upgrade() {}

    /**
     * Sets whether the process may exit by itself because of a fault. It is restarted in any case.
     * Clients never exit because of a fault.
     */
    default void allowExit(boolean expected) {}

    /**
     * Sets whether the cluster may remove the node. Then the process may exit by itself, and is not
     * restarted. Clients are never removed.
     */
    default void allowRemoval(boolean expected) {}
}
