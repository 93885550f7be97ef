package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

/** Removes state that older formats allowed but format 6 does not. */
final class Format6Migration {
    private Format6Migration() {}

    /** Runs once, in the entry that raises the format. */
    static void run(LogPosition position, Locks locks, Claims claims, Waits waits) {
        Latches latches = locks.latches();
        for (LatchRecord latch : latches.snapshot()) {
            if (latch.remaining() == latch.count()) {
                // The latch was only read or awaited, never counted down.
                latches.remove(latch.name());
            } else {
                latches.updateEvictability(latch.name());
            }
        }
        // Iterate over a copy of the names, since refusals can remove locks.
        for (LockName name : locks.sharedLocks()) {
            Lock lock = locks.get(name);
            if (lock.kind() == LockMode.Kind.SEMAPHORE) {
                waits.refuseOversized(name);
                claims.admitWaiters(position, name);
            } else if (lock.kind() == LockMode.Kind.LATCH && !latches.isOpen(name)) {
                // Older formats could evict a latch that had reached zero while its lock was still
                // held, which left the lock with permits. Remove those permits, so that new
                // requests wait until the latch reaches zero again.
                locks.resize(name, /* permits= */ 0, /* isInherited= */ false);
            }
        }
    }
}
