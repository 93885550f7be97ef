package io.raftlock.bench.redis;

import io.raftlock.harness.host.ServerProcess;

import java.util.List;

/** Servers that clients find through Sentinels. Used by one thread at a time, except to close. */
interface SentinelService extends AutoCloseable {
    /** Returns its versions and settings, for the report. */
    String description();

    List<Integer> sentinelPorts();

    /**
     * Returns the endpoints to which the clients' locks are wrapped, or nothing if they are not.
     */
    default List<String> wrappedEndpoints() {
        return List.of();
    }

    /** Starts the servers that are down, and waits until all follow one leader. */
    void heal();

    ServerProcess leader();

    /** Waits until another server has taken the place of this one, which was killed. */
    void awaitSuccessor(ServerProcess killed);

    /** Returns the servers to pause for an outage that no failover can end. */
    List<? extends ServerProcess> outageVictims();

    /** Restarts one server at a time with SIGTERM, as an operator would. */
    void rollingRestart();

    @Override
    void close();
}
