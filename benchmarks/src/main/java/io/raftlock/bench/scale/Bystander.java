package io.raftlock.bench.scale;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Daemons;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A client with default settings that has no part in the load. It holds one lock throughout, and
 * acquires and releases another on a thread of its own.
 */
final class Bystander implements AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final RaftLockClient client;
    private final LockGrant held;
    private final AtomicInteger failedCycles = new AtomicInteger();
    private final AtomicLong longestNanos = new AtomicLong();
    private final Thread thread = Daemons.create("bystander", this::cycle);
    private volatile boolean isClosed;

    Bystander(Nodes nodes) {
        client =
                RaftLockClient.builder()
                        .endpoints(nodes.endpoints().toArray(String[]::new))
                        .clientName("bystander")
                        .build();
        held = client.lock("bystander/held").acquire();
        thread.start();
    }

    private void cycle() {
        while (!isClosed) {
            long start = System.nanoTime();
            try {
                client.lock("bystander/cycled").acquire().release();
            } catch (RuntimeException e) {
                if (!isClosed) {
                    System.err.println("scale: a call of the bystander failed: " + e);
                    failedCycles.incrementAndGet();
                }
            }
            longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Returns the longest acquire and release since the last call. */
    double longestCycleMillis() {
        return longestNanos.getAndSet(0) / 1e6;
    }

    /** Returns how many cycles have failed, plus one if the held lock is lost. */
    int losses() {
        boolean isKept =
                held.isHeld()
                        && client.describe(held.lockName())
                                .filter(lock -> lock.token().equals(held.token()))
                                .isPresent();
        return failedCycles.get() + (isKept ? 0 : 1);
    }

    @Override
    public void close() {
        isClosed = true;
        client.close();
    }
}
