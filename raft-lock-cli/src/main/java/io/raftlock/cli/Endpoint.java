package io.raftlock.cli;

import io.raftlock.io.HostPort;

import org.jspecify.annotations.Nullable;

/**
 * Where to reach a node.
 *
 * @param name the node's id, or empty if only the address is known
 * @param raftAddress the node's raft address, or empty if unknown
 * @param relay the follower through which the node was reached while it led, or null
 */
record Endpoint(String name, HostPort address, String raftAddress, @Nullable HostPort relay) {
    Endpoint(String name, HostPort address, String raftAddress) {
        this(name, address, raftAddress, null);
    }

    Endpoint(HostPort address) {
        this("", address, "");
    }

    Endpoint through(@Nullable HostPort follower) {
        return new Endpoint(name, address, raftAddress, follower);
    }
}
