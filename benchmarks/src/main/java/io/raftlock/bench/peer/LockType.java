package io.raftlock.bench.peer;

/** What a caller acquires. */
public enum LockType {
    MUTEX,
    /** Three mutexes at once. */
    SET,
    READ,
    WRITE,
    /** One of a semaphore's three permits. */
    PERMIT,
    /** A new latch is counted down, awaited and deleted. */
    LATCH,
    /** A candidate is elected, and resigns. */
    ELECTION
}
