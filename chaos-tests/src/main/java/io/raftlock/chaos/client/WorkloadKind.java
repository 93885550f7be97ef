package io.raftlock.chaos.client;

/** The kinds of workloads. */
public enum WorkloadKind {
    /** Acquires a few hot locks in all ways. */
    FENCED_MUTEX,
    /** Reenters locks. */
    REENTRANT,
    /** Many actors wait for few locks, and some abandon their wait. */
    FAIR_QUEUE,
    /** Reads and writes the store under a lock. */
    FENCED_STORE,
    /** Reads and writes under read-write locks, and upgrades and downgrades them. */
    READ_WRITE,
    /** Takes several permits of semaphores, and extends some holds. */
    SEMAPHORE,
    /** Changes the number of permits of semaphores while they are in use. */
    RESIZED_SEMAPHORE,
    /** Waits for latches and counts them down. */
    LATCH,
    /** Takes several locks together, and detaches holds and takes them up. */
    LOCK_SETS,
    /** Ends holds before their minimum hold is over. */
    MINIMUM_HOLDS,
    /** Takes locks again and again that stay with their client, while others ask for them. */
    CACHED_LOCKS,
    /** Threads of two clients want one cached lock, and hand it off within each client. */
    HAND_OFF,
    /** Is silent for about a TTL, reconnects, or closes with held locks. */
    SESSIONS,
    /** Holds many of thousands of locks in many sessions. */
    MANY_KEYS,
    /** The same at a low rate and with the default TTL, to measure gaps between grants. */
    STEADY,
    /** Holds locks with the default settings, and reaches only two nodes. */
    TWO_NODES,
    /** The same with one node, as through a tunnel. */
    ONE_NODE,
    /** Reads what a session holds. */
    HOLDER_READS,
    /** Retries requests under their number. */
    RETRIES,
    /** Is idle for longer than a TTL, and then makes a burst of calls. */
    IDLE,
    /** Locks over the Redis port, on the names of {@link #FENCED_MUTEX}. */
    REDIS_KEYS,
    /** The same with Redisson's RLock, in Sentinel mode. */
    REDISSON,
    /** The same over the HTTP API, with hang-ups and repeats at other nodes. */
    HTTP_CALLERS,
    /** Releases those locks by force, and sets quotas on them. */
    OPERATOR,
    /** Acquires and releases each lock once, at the end of a run. */
    SWEEP;

    /** Whether some nodes refuse the connections of its client throughout a run. */
    public boolean reachesOnlySomeNodes() {
        return this == TWO_NODES || this == ONE_NODE;
    }
}
