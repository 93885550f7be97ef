package io.raftlock.server.lock;

/** The current state of an acquire. */
public sealed interface ClaimState {
    record Waiting() implements ClaimState {}

    record Holding(Grant hold) implements ClaimState {}

    /** The acquire neither waits nor holds: cancelled, refused, ended, or never seen. */
    record Gone() implements ClaimState {}
}
