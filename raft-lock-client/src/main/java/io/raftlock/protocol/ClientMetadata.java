package io.raftlock.protocol;

/**
 * A client's human-readable description of itself. The name also identifies the client for quotas.
 */
public record ClientMetadata(String name, String host, long pid) {}
