package io.raftlock.redisson;

import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionState;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The wrapper's own client, and the holds of its owners. The session outlasts Redisson's watchdog
 * timeout even if the process is cut off or exits. For use by any thread.
 */
final class LockSession {
    private static final long MIN_TTL_MILLIS = 10_000;
    private static final long POLL_MILLIS = 10;

    final RaftLockClient client;
    final long watchdogMillis;
    final Map<Hold.Key, Hold> holds = new ConcurrentHashMap<>();

    /** Opens when the acquire that is under way for a key has ended. */
    final Map<Hold.Key, CountDownLatch> attempts = new ConcurrentHashMap<>();

    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform().name("raft-lock-leases").daemon().factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    LockSession(RaftLockClient.Builder builder, long watchdogMillis) {
        this.watchdogMillis = watchdogMillis;
        // A session is suspect after a third of its TTL, so the rest covers the watchdog timeout.
        long ttlMillis = Math.max(MIN_TTL_MILLIS, watchdogMillis + Math.ceilDiv(watchdogMillis, 2));
        client =
                builder.sessionTtl(Duration.ofMillis(ttlMillis))
                        .localHandOff(0, Duration.ZERO)
                        .cacheFor(Duration.ZERO)
                        .asyncRelease(false)
                        .build();
        timer.setRemoveOnCancelPolicy(true);
    }

    /** Waits until the session is certain to last for the watchdog timeout, or is lost. */
    void awaitConfirmation() {
        while (client.sessionState() == SessionState.SUSPECT) {
            new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, POLL_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** Runs a task, which may block, after that time. */
    Future<?> schedule(Runnable task, long millis) {
        return timer.schedule(() -> Thread.startVirtualThread(task), millis, TimeUnit.MILLISECONDS);
    }

    void close() {
        timer.shutdownNow();
        // With a time that has run out, a session that has holds is left to expire.
        client.close(Duration.ofNanos(-1));
    }
}
