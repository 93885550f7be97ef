package io.raftlock.connection;

import io.raftlock.protocol.Response.ClusterIdentity;

/** The node at the other end of a connection, and the cluster that it reports. */
public record IdentifiedNode(String nodeId, ClusterIdentity cluster) {}
