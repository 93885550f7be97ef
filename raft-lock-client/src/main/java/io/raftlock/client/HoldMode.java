package io.raftlock.client;

/** Whether a hold is exclusive or shared. See {@link LockDetails#modeOf}. */
public enum HoldMode {
    /** The hold takes all permits: an ordinary lock, a write lock, or a whole semaphore. */
    EXCLUSIVE,

    /** Others can hold the lock too: a read lock, or some of the permits of a semaphore. */
    SHARED
}
