package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

/** Removes from the state what the rules before format 6 allowed, and its own rules do not. */
final class Format6Migration {
    private Format6Migration() {}

    /** Runs once, in the entry that raises the format. */
    static void run(LogPosition at, Locks locks, Claims claims, Waits waits) {
        Latches latches = locks.latches();
        for (LatchRecord latch : latches.snapshot()) {
            if (latch.remaining() == latch.count()) {
                // It was only read or awaited.
                latches.remove(latch.name());
            } else {
                latches.pinChanged(latch.name());
            }
        }
        // A copy of the names, since refusals can free locks.
        for (LockName name : locks.sharedLocks()) {
            Lock lock = locks.get(name);
            if (lock.kind() == LockMode.Kind.SEMAPHORE) {
                waits.refuseOversized(name);
                claims.admitWaiters(at, name);
            } else if (lock.kind() == LockMode.Kind.LATCH && !latches.isOpen(name)) {
                // It may have been evicted while somebody passed through it.
                locks.resize(name, 0, false);
            }
        }
    }
}
