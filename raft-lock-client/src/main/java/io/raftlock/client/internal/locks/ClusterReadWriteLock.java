package io.raftlock.client.internal.locks;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedReadWriteLock;

/** A handle to a read-write lock in the cluster. */
record ClusterReadWriteLock(DistributedLock readLock, DistributedLock writeLock)
        implements DistributedReadWriteLock {

    @Override
    public String name() {
        return readLock.name();
    }

    @Override
    public String toString() {
        return "DistributedReadWriteLock[" + name() + "]";
    }
}
