package io.raftlock.redisson;

/**
 * Where an instance takes its locks during a switch from Redis. Instances in {@link #OLD} and in
 * {@link #NEW} do not exclude each other, so a rolling deployment must pass through {@link #BOTH}.
 */
public enum LockStage {
    /** Only on Redis. raft-lock is not contacted. */
    OLD,
    /** First on raft-lock, and then on Redis. */
    BOTH,
    /** Only on raft-lock. */
    NEW
}
