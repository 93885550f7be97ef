package io.raftlock.chaos.client;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.DistributedLatch;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedReadWriteLock;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LossReason;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionListener;
import io.raftlock.protocol.SessionId;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** A client of the product whose session events are reported. Thread-safe. */
final class WatchedClient implements SessionListener, AutoCloseable {
    private final AtomicLong lastSession = new AtomicLong();
    private final RaftLockClient client;
    private final CallLog calls;

    WatchedClient(RaftLockClient client, CallLog calls) {
        this.client = client;
        this.calls = calls;
        client.addSessionListener(this);
    }

    DistributedLock lock(String name) {
        return client.lock(name);
    }

    DistributedLock lockSet(String... names) {
        return client.lockSet(names);
    }

    Optional<LockGrant> takeUp(DetachedHold hold, AcquireOptions options) {
        return client.takeUp(hold, options);
    }

    DistributedReadWriteLock readWriteLock(String name) {
        return client.readWriteLock(name);
    }

    DistributedSemaphore semaphore(String name, int permits) {
        return client.semaphore(name, permits);
    }

    DistributedLatch latch(String name, int count) {
        return client.latch(name, count);
    }

    /** Reports a new session. The ids of sessions increase. */
    void look() {
        long now = client.sessionId().map(SessionId::value).orElse(0L);
        long seen = lastSession.getAndAccumulate(now, Math::max);
        if (now > seen) {
            calls.session("OPEN", now, "");
        }
    }

    @Override
    public void onSuspect(Duration left) {
        look();
        calls.session("SUSPECT", lastSession.get(), left.toMillis() + " ms left");
    }

    @Override
    public void onRecovered() {
        calls.session("RECOVERED", lastSession.get(), "");
    }

    @Override
    public void onLost(LossReason reason) {
        calls.session("LOST", lastSession.get(), reason.name());
    }

    @Override
    public void close() {
        client.close(Duration.ZERO);
    }
}
