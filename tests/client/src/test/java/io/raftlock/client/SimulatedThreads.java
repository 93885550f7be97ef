package io.raftlock.client;

import io.raftlock.client.internal.base.CallPromise;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The threads that are busy beside a {@link SimulatedLoop}. A test can wait until one is at rest:
 * done, or parked in the client with nothing to do before time moves. Any thread may call.
 */
final class SimulatedThreads {
    private record Parked(CallPromise<?> promise, boolean hasDeadline) {}

    /** The value is null while the thread runs. */
    private final Map<Thread, Parked> busy = new LinkedHashMap<>();

    synchronized void running(Thread thread) {
        busy.put(thread, null);
    }

    synchronized void done() {
        busy.remove(Thread.currentThread());
        notifyAll();
    }

    synchronized void parking(CallPromise<?> promise, boolean hasDeadline) {
        busy.replace(Thread.currentThread(), new Parked(promise, hasDeadline));
        notifyAll();
    }

    synchronized void unparked() {
        busy.replace(Thread.currentThread(), null);
    }

    /** Waits until the thread is at rest. */
    synchronized void settle(Thread thread) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Patience.SECONDS);
        while (busy.containsKey(thread) && !isWaiting(thread)) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                throw new AssertionError(thread + " does not come to rest");
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException timedOut) {
                throw new AssertionError(thread + " does not come to rest", timedOut);
            }
        }
    }

    private boolean isWaiting(Thread thread) {
        Parked parked = busy.get(thread);
        return parked != null && !parked.promise.isSettled() && !thread.isInterrupted();
    }

    /** Lets the thread see the time as it is now, in case it waits for a deadline of its own. */
    synchronized void tick(Thread thread) {
        settle(thread);
        Parked parked = busy.get(thread);
        if (parked != null && parked.hasDeadline) {
            running(thread);
            LockSupport.unpark(thread);
            settle(thread);
        }
    }

    /** Does so for all, and returns when they and those that they start or wake are at rest. */
    synchronized void tickAll() {
        do {
            List.copyOf(busy.keySet()).forEach(this::tick);
        } while (!busy.keySet().stream().allMatch(this::isWaiting));
    }
}
