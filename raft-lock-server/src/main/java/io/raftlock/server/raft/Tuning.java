package io.raftlock.server.raft;

/**
 * Tuning parameters of the Raft engine.
 *
 * @param electionTimeoutMillis how long a follower goes without hearing from its leader before it
 *     starts an election
 * @param electionDelayMillis the maximum jitter added to a candidate's wait for votes; a share of
 *     this jitter (a third, with the default timeout) is also added to the interval at which a
 *     follower checks whether its leader has timed out
 * @param snapshotIntervalSeconds how often to check whether a snapshot is due, or 0 for never
 * @param snapshotMargin how many entries must be applied after a snapshot before the next is due
 * @param entriesInFlight the maximum number of entries that a leader has in flight
 * @param outstandingCommands the maximum number of client commands awaiting a result; further
 *     commands are refused
 */
public record Tuning(
        int electionTimeoutMillis,
        int electionDelayMillis,
        int snapshotIntervalSeconds,
        int snapshotMargin,
        int entriesInFlight,
        int outstandingCommands) {
    /**
     * The defaults. The election timeout must outlast a full garbage collection, which can pause a
     * leader with a million locks for up to 0.7 s.
     */
    public static final Tuning DEFAULT = new Tuning(800, 400, 300, 1_000, 3, 16_384);
}
