package io.raftlock.client;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * A lock that is held by either many readers or one writer at a time, across the whole cluster.
 * Both locks can be held by threads and by grants, as {@link DistributedLock} describes.
 *
 * <pre>{@code
 * DistributedReadWriteLock prices = client.readWriteLock("prices");
 * prices.readLock().run(() -> load());
 * prices.writeLock().run(() -> store());
 * }</pre>
 *
 * <ul>
 *   <li>Fair: readers that come after a waiting writer wait too, and readers that are next in the
 *       queue get the lock together. Their tokens may be equal.
 *   <li>Reentrant: a thread that holds the read lock may acquire it again even while a writer is
 *       waiting.
 *   <li>Downgrade: a thread that holds the write lock may acquire the read lock and then release
 *       the write lock, with no other writer in between.
 *   <li>Upgrade: a thread that holds the read lock may ask for the write lock, preferably with a
 *       timeout. The thread gets the write lock ahead of the queue once it is the only reader. Two
 *       upgrading readers would wait for each other, so the second one is refused with {@link
 *       RefusalCode#UPGRADE_NOT_ALLOWED}. If the read hold ends meanwhile, the call throws {@link
 *       LockLostException}, with or without a timeout: others may have written since.
 * </ul>
 *
 * <p>Each grant is a separate owner, and can be neither reentered, downgraded nor upgraded, unless
 * it has a named {@linkplain AcquireOptions#owner(String) owner}. Such an owner can downgrade and
 * upgrade as a thread does.
 */
public interface DistributedReadWriteLock extends ReadWriteLock {

    /** Returns the name of the lock. */
    String name();

    /** Returns the lock that readers share. */
    @Override
    DistributedLock readLock();

    /** Returns the lock that excludes all others. */
    @Override
    DistributedLock writeLock();
}
