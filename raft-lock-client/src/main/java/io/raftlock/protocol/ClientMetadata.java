package io.raftlock.protocol;

/** A client's human-readable description of itself. Its name also identifies it for quotas. */
public record ClientMetadata(String name, String host, long pid) {}
