package io.raftlock.server.lock;

/**
 * The record that a Redis command has taken effect, by which a resent copy is recognised.
 *
 * @param sender a hash of the user and host that sent the command
 * @param deadlineMillis the cluster time after which the receipt is no longer needed
 */
public record Receipt(long id, int sender, long deadlineMillis) {}
