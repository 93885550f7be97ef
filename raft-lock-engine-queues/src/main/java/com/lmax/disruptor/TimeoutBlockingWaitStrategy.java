package com.lmax.disruptor;

import java.util.concurrent.TimeUnit;

/**
 * Chosen for queues whose events only the queue's own thread may handle. The engine uses it for one
 * queue, the one that writes the log: no other thread must wait for the disk.
 */
public final class TimeoutBlockingWaitStrategy implements WaitStrategy {
    /**
     * The timeout is for handlers that want to be called while the queue is idle; the engine has
     * none.
     */
    public TimeoutBlockingWaitStrategy(long timeout, TimeUnit unit) {}
}
