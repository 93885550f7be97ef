package io.raftlock.protocol;

/**
 * A quota, and how much of it is in use.
 *
 * @param used the amount in use; 0 for the default client quota, which applies separately to each
 *     client that has no quota of its own
 */
public record QuotaUsage(Quota quota, int used) {}
