package io.raftlock.chaos.client;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Controls whether actors may begin something new. Thread-safe. */
final class Gate {
    private static final long POLL_NANOS = 10_000_000;

    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean quiet;

    void stop() {
        stopped.countDown();
    }

    void quiet(boolean now) {
        quiet = now;
    }

    boolean isStopped() {
        return stopped.getCount() == 0;
    }

    /** Whether nothing new may begin, temporarily or for good. */
    boolean isClosed() {
        return quiet || isStopped();
    }

    /** Waits until the gate opens or the client stops. */
    void awaitOpen() {
        while (quiet && !isStopped()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Waits for a duration, or until the client stops or the thread is interrupted. */
    void rest(long nanos) {
        try {
            boolean _ = stopped.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
