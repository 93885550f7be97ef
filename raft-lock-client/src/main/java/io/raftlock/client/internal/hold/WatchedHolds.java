package io.raftlock.client.internal.hold;

import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.LossWatcher;

import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The holds whose owners have asked to be notified of a loss. The loop normally reports losses;
 * this class is the fallback for a loop that is stalled or dead. Any thread may add and remove
 * holds; the {@link LossWatcher} checks them.
 */
public final class WatchedHolds implements LossWatcher.Watch {
    /**
     * Each hold delays the next scan by this much, which bounds the cost of watching many holds.
     */
    private static final long SCAN_DELAY_NANOS_PER_HOLD = TimeUnit.MICROSECONDS.toNanos(5);

    private final Loop loop;
    private final Callbacks callbacks;
    private final Set<Hold> holds = ConcurrentHashMap.newKeySet();
    private long nextScanNanos;

    public WatchedHolds(Loop loop, Callbacks callbacks) {
        this.loop = loop;
        this.callbacks = callbacks;
        nextScanNanos = loop.nanoTime();
    }

    public void add(Hold hold) {
        holds.add(hold);
    }

    public void remove(Hold hold) {
        if (!holds.isEmpty()) {
            holds.remove(hold);
        }
    }

    @Override
    public long check() {
        // Retries callbacks that could not run for lack of memory or threads.
        callbacks.resume();
        long nowNanos = loop.nanoTime();
        if (nowNanos - nextScanNanos < 0) {
            return nextScanNanos - nowNanos;
        }
        nextScanNanos = nowNanos + SCAN_DELAY_NANOS_PER_HOLD * holds.size();
        return holds.isEmpty() ? Long.MAX_VALUE : scan();
    }

    /** Reports lost holds, drops ended ones, and returns the time until the next hold may end. */
    private long scan() {
        long minRemainingNanos = Long.MAX_VALUE;
        for (Iterator<Hold> iterator = holds.iterator(); iterator.hasNext(); ) {
            Hold hold = iterator.next();
            if (hold.isHeld()) {
                minRemainingNanos = Math.min(minRemainingNanos, hold.leftNanos());
            } else {
                hold.reportIfLost(callbacks);
                iterator.remove();
            }
        }
        return minRemainingNanos;
    }
}
