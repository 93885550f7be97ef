package io.raftlock.bench.load;

import io.raftlock.bench.peer.PeerCycle;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Watches one lock whose callers are all in this process. It times each wait, and each hand-off
 * from the call of release to the return of the next acquire, and fails the run if two callers hold
 * the lock.
 */
final class HandOffs {
    private final Meter meter;
    private final AtomicInteger holders = new AtomicInteger();

    /** Written by the owner before it releases, and read by the next owner. */
    private volatile long releasingNanos;

    HandOffs(Meter meter) {
        this.meter = meter;
        this.releasingNanos = System.nanoTime();
    }

    /** Returns the lock, with its hand-offs reported. */
    PeerCycle timed(PeerCycle lock) {
        return task -> {
            long asked = System.nanoTime();
            lock.run(() -> hold(asked, task));
        };
    }

    private void hold(long askedNanos, Runnable task) {
        if (holders.incrementAndGet() > 1) {
            meter.failed(new LoadFailure("two callers hold the lock at once"));
        }
        long released = releasingNanos;
        long granted = System.nanoTime();
        meter.handedOff(granted - released);
        meter.waited(granted - askedNanos);
        task.run();
        releasingNanos = System.nanoTime();
        holders.decrementAndGet();
    }
}
