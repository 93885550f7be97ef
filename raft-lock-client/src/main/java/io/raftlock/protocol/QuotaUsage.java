package io.raftlock.protocol;

/**
 * A quota, and how much of it is in use.
 *
 * @param used the amount in use; 0 for the default quota of clients
 */
public record QuotaUsage(Quota quota, int used) {}
