package io.raftlock.protocol;

/**
 * A quota, and how much of it is in use.
 *
 * @param used 0 for the quota of each client
 */
public record QuotaUsage(Quota quota, int used) {}
