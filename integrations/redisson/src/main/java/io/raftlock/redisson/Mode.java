package io.raftlock.redisson;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.RaftLockClient;

/** How a single lock is held. */
enum Mode {
    MUTEX,
    READ,
    WRITE;

    DistributedLock lockOf(RaftLockClient client, String name) {
        return switch (this) {
            case MUTEX -> client.lock(name);
            case READ -> client.readWriteLock(name).readLock();
            case WRITE -> client.readWriteLock(name).writeLock();
        };
    }

    /**
     * Returns the time that Redisson gives a hold which has some left, and is entered again with a
     * lease.
     */
    long afterReentry(long leftMillis, long leaseMillis) {
        return switch (this) {
            case MUTEX -> leaseMillis;
            case READ -> Math.max(leftMillis, leaseMillis);
            case WRITE -> leftMillis + leaseMillis;
        };
    }
}
