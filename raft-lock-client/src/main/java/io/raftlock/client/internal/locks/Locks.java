package io.raftlock.client.internal.locks;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.DistributedLatch;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedReadWriteLock;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LeaderElection;
import io.raftlock.client.LockGrant;
import io.raftlock.client.StripedLock;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.client.internal.calls.Calls;
import io.raftlock.client.internal.hold.AcquireSpec;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Creates the handles through which an application uses each kind of lock. For use by any thread.
 */
public final class Locks {
    private final Calls calls;
    private final Elections elections;

    /** The last owner number assigned to a thread or a grant. */
    private final AtomicLong ownerNumbers = new AtomicLong();

    private final ThreadLocal<ThreadOwner> threadOwners = ThreadOwner.perThread(ownerNumbers);

    public Locks(Calls calls, Elections elections) {
        this.calls = calls;
        this.elections = elections;
    }

    public DistributedLock lock(LockKey key) {
        return new ClusterLock(key, calls, threadOwners, ownerNumbers);
    }

    ClusterLock lock(LockName name, LockMode mode) {
        return new ClusterLock(new LockKey(name, mode), calls, threadOwners, ownerNumbers);
    }

    public DistributedReadWriteLock readWriteLock(LockName name) {
        return new ClusterReadWriteLock(lock(name, LockMode.READ), lock(name, LockMode.WRITE));
    }

    public DistributedSemaphore semaphore(LockName name, int permits) {
        ClusterSemaphore.checkPermits(permits);
        return new ClusterSemaphore(name, permits, calls, this);
    }

    public DistributedLatch latch(LockName name, int count) {
        ClusterLatch.checkCount(count);
        return new ClusterLatch(name, count, lock(name, LockMode.latch(count)), calls.commands());
    }

    public StripedLock striped(LockName name, int stripes) {
        return new ClusterStripedLock(name.value(), stripes, this);
    }

    public LeaderElection election(LockName name) {
        return new ClusterElection(name, lock(name, LockMode.MUTEX), calls.queries(), elections);
    }

    /**
     * Takes up a {@link DetachedHold}: turns that reservation into a hold of this client's session.
     * Returns empty if the reservation has expired or was already taken up.
     */
    public Optional<LockGrant> takeUp(LockName name, DetachedHold hold, AcquireOptions options) {
        Objects.requireNonNull(options, "options");
        AcquireSpec spec =
                AcquireSpec.of(
                        new LockKey(name, LockMode.MUTEX),
                        ownerNumbers.incrementAndGet(),
                        options,
                        calls.context().settings());
        return calls.blocking().takeUp(spec.takingUp(hold));
    }
}
