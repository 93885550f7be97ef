package io.raftlock.cli;

import io.raftlock.client.LockException;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.client.RaftLockClient;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * One client at each node, all competing for two locks: one is kept until it is lost, the other is
 * released at once. Notes every second holder, and every token that does not rise.
 */
final class Holders implements AutoCloseable {
    private static final String KEPT = "kept";
    private static final String COUNTED = "counted";
    private static final long PAUSE_MILLIS = 250;

    final List<String> violations = new CopyOnWriteArrayList<>();

    private final List<RaftLockClient> clients = new ArrayList<>();
    private final ScheduledExecutorService threads;
    private final Runnable granted;

    // Guarded by this.
    private final Map<String, LockGrant> newest = new HashMap<>();
    private final Map<String, Integer> grants = new HashMap<>();

    /**
     * @param granted called with each grant
     */
    Holders(List<String> endpoints, Runnable granted) {
        this.granted = granted;
        threads = new ScheduledThreadPoolExecutor(endpoints.size());
        for (String endpoint : endpoints) {
            RaftLockClient client =
                    RaftLockClient.builder()
                            .endpoints(endpoint)
                            .requestTimeout(Duration.ofSeconds(2))
                            .build();
            clients.add(client);
            threads.scheduleWithFixedDelay(
                    () -> compete(client), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void compete(RaftLockClient client) {
        try {
            client.lock(KEPT).tryAcquire(Duration.ZERO).ifPresent(grant -> check(KEPT, grant));
            client.lock(COUNTED)
                    .tryAcquire(Duration.ZERO)
                    .ifPresent(
                            grant -> {
                                check(COUNTED, grant);
                                grant.release();
                            });
        } catch (LockException | LockLostException expected) {
            // The operator is at work.
        } catch (RuntimeException unexpected) {
            if (!threads.isShutdown()) {
                violations.add("a client failed: " + unexpected);
            }
        }
    }

    private synchronized void check(String lock, LockGrant grant) {
        if (!grant.isHeld()) {
            // Lost before it got here, so a later grant may have come first.
            return;
        }
        LockGrant before = newest.put(lock, grant);
        if (before != null && before.isHeld()) {
            violations.add("two holders of %s: %s and %s".formatted(lock, before, grant));
        }
        if (before != null && grant.token().compareTo(before.token()) <= 0) {
            violations.add("%s of %s follows %s".formatted(grant.token(), lock, before.token()));
        }
        grants.merge(lock, 1, Integer::sum);
        granted.run();
    }

    /** Returns how often the lock was granted that is released at once. */
    synchronized int grants() {
        return grants.getOrDefault(COUNTED, 0);
    }

    /** Whether a client believes that it has the lock that is kept. */
    synchronized boolean hasHolder() {
        return newest.containsKey(KEPT) && newest.get(KEPT).isHeld();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        clients.parallelStream().forEach(each -> each.close(Duration.ZERO));
    }
}
