package io.raftlock.client;

import java.util.concurrent.CountDownLatch;

/**
 * How long tests wait for what has to come. It only ends a test that hangs, so a machine may be
 * many times slower than others. What is promised to be quick has limits of its own.
 */
public final class Patience {
    public static final int SECONDS = 120;

    private Patience() {}

    /** Waits for the latch, as a callback that blocks does; an interrupt ends the wait. */
    public static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
