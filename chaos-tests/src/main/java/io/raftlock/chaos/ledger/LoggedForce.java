package io.raftlock.chaos.ledger;

/**
 * A forced release that found its hold, according to the log.
 *
 * @param call id of the operator's call, which is the reason that it gave; or 0
 * @param token of the hold
 */
public record LoggedForce(long position, long call, String lock, long token, long graceMillis) {}
