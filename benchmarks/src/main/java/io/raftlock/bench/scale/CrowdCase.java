package io.raftlock.bench.scale;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.RaftLockClient;

import java.time.Duration;

/** What a crowd asks for, and how it leaves. It always begins by queueing behind one holder. */
enum CrowdCase {
    /** The lease is long enough for all to hold the lock before the first one ends. */
    EXPIRING_READERS("leased readers that expire", Duration.ofSeconds(30), Exit.EXPIRE),
    RELEASING_LEASED_READERS("leased readers that release", Duration.ofHours(1), Exit.RELEASE),
    CLOSING_LEASED_READERS("leased readers that close", Duration.ofHours(1), Exit.CLOSE),
    RELEASING_READERS("untimed readers that release", Duration.ZERO, Exit.RELEASE),
    WAITING_READERS("untimed readers that close in the queue", Duration.ZERO, Exit.CLOSE_IN_QUEUE),
    MUTEX_WAITERS("mutex waiters", Duration.ZERO, Exit.HAND_OFF_THEN_CLOSE);

    enum Exit {
        EXPIRE,
        RELEASE,
        CLOSE,
        CLOSE_IN_QUEUE,
        HAND_OFF_THEN_CLOSE
    }

    private final String title;
    private final Duration lease;
    private final Exit exit;

    CrowdCase(String title, Duration lease, Exit exit) {
        this.title = title;
        this.lease = lease;
        this.exit = exit;
    }

    String title() {
        return title;
    }

    Exit exit() {
        return exit;
    }

    AcquireOptions options() {
        AcquireOptions untimed = AcquireOptions.defaults();
        return lease.isZero() ? untimed : untimed.maxHold(lease);
    }

    /** Returns the lock that the crowd asks for. */
    DistributedLock lock(RaftLockClient client) {
        return this == MUTEX_WAITERS ? client.lock(title) : client.readWriteLock(title).readLock();
    }

    /** Returns the lock that keeps the crowd waiting. */
    DistributedLock barrier(RaftLockClient client) {
        return this == MUTEX_WAITERS ? client.lock(title) : client.readWriteLock(title).writeLock();
    }
}
