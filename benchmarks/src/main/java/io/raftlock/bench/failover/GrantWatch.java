package io.raftlock.bench.failover;

import io.raftlock.bench.peer.PeerLock;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Daemons;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Clients that take and give back a lock of their own all the time, each from one thread, and the
 * longest time that one of them had to wait for its next grant.
 */
final class GrantWatch implements AutoCloseable {
    private static final long PAUSE_MILLIS = 2;

    /** When each client had its grants. */
    private final List<Queue<Long>> all = new ArrayList<>();

    private volatile CountDownLatch gate = new CountDownLatch(0);
    private volatile boolean stopping;

    /**
     * Starts them.
     *
     * @param locks makes the lock of each client
     */
    GrantWatch(List<Callable<PeerLock>> locks) {
        for (Callable<PeerLock> lock : locks) {
            Queue<Long> grants = new ConcurrentLinkedQueue<>();
            all.add(grants);
            Daemons.start("caller-" + all.size(), () -> cycle(lock, grants));
        }
    }

    /** Lets each client end its cycle, and begin no other until {@link #resume}. */
    void pause() {
        if (gate.getCount() == 0) {
            gate = new CountDownLatch(1);
        }
    }

    void resume() {
        gate.countDown();
    }

    /** Forgets the grants so far, but for the last of each. */
    void forget() {
        for (Queue<Long> grants : all) {
            while (grants.size() > 1) {
                grants.poll();
            }
        }
    }

    /** Waits until each client has had a grant after this call. */
    void awaitGrants(Duration bound) {
        long now = System.nanoTime();
        Await.until(
                "all clients have locks",
                bound,
                () ->
                        all.stream()
                                .allMatch(grants -> grants.stream().anyMatch(at -> at - now > 0)));
    }

    /** Returns the longest time between two grants of one client, in nanoseconds. */
    long longestGapNanos() {
        long longest = 0;
        for (Queue<Long> grants : all) {
            long last = 0;
            for (long at : grants) {
                longest = last == 0 ? longest : Math.max(longest, at - last);
                last = at;
            }
        }
        return longest;
    }

    @Override
    public void close() {
        stopping = true;
        resume();
    }

    private void cycle(Callable<PeerLock> maker, Queue<Long> grants) {
        try {
            PeerLock[] lock = new PeerLock[1];
            retried(() -> lock[0] = maker.call());
            while (!stopping) {
                retried(lock[0]::acquire);
                grants.add(System.nanoTime());
                retried(lock[0]::release);
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                gate.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private interface Step {
        void run() throws Exception;
    }

    /** What fails while there is no leader is asked again, as a program would have to. */
    @SuppressWarnings("IllegalCatch") // Each system's client fails in its own way.
    private void retried(Step step) throws InterruptedException {
        boolean done = false;
        while (!done && !stopping) {
            try {
                step.run();
                done = true;
            } catch (IllegalMonitorStateException notHeld) {
                done = true;
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }
}
