package io.raftlock.bench.load;

import io.raftlock.bench.peer.PeerLock;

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
    PeerLock timed(PeerLock lock) {
        return new PeerLock() {
            @Override
            public void acquire() throws Exception {
                long asked = System.nanoTime();
                lock.acquire();
                if (holders.incrementAndGet() > 1) {
                    meter.failed(new LoadFailure("two callers hold the lock at once"));
                }
                long released = releasingNanos;
                long granted = System.nanoTime();
                meter.handedOff(granted - released);
                meter.waited(granted - asked);
            }

            @Override
            public void release() throws Exception {
                releasingNanos = System.nanoTime();
                holders.decrementAndGet();
                lock.release();
            }
        };
    }
}
