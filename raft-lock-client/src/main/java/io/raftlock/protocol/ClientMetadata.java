package io.raftlock.protocol;

/** How a client describes itself to people. Only quotas depend on it. */
public record ClientMetadata(String name, String host, long pid) {}
