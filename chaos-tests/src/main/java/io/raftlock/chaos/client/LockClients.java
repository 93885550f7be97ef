package io.raftlock.chaos.client;

import io.raftlock.chaos.security.Security;
import io.raftlock.client.RaftLockClient;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Creates the product's clients, monitors their sessions, and closes them. Thread-safe. */
final class LockClients {
    private static final int CALLBACK_THREADS = 2;
    private static final int CLOSING_THREADS = 8;
    private static final long LOOK_MILLIS = 20;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    private final Set<WatchedClient> open = ConcurrentHashMap.newKeySet();
    private final ExecutorService callbacks = Executors.newFixedThreadPool(CALLBACK_THREADS);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ClientSettings settings;
    private final Security security;
    private final CallLog calls;

    LockClients(ClientSettings settings, Security security, CallLog calls) {
        this.security = security;
        this.settings = settings;
        this.calls = calls;
        var _ =
                timer.scheduleWithFixedDelay(
                        () -> open.forEach(WatchedClient::look),
                        LOOK_MILLIS,
                        LOOK_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    /** Returns a client with a session of its own. */
    WatchedClient open() {
        RaftLockClient.Builder builder =
                security.clientBuilder()
                        .endpoints(settings.endpoints().toArray(String[]::new))
                        .sessionTtl(Duration.ofMillis(settings.workload().ttlMillis()))
                        .clientName(settings.client())
                        .callbackExecutor(callbacks);
        if (!settings.workload().kind().reachesOnlySomeNodes()) {
            builder = builder.requestTimeout(REQUEST_TIMEOUT);
        }
        WatchedClient watched = new WatchedClient(builder.build(), calls);
        open.add(watched);
        return watched;
    }

    /** Closes a client. */
    void close(WatchedClient client) {
        open.remove(client);
        client.close();
    }

    /** Schedules a task, which must not block. */
    void later(Runnable task, long millis) {
        var _ = timer.schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    /**
     * Closes all clients, several at a time.
     *
     * @return whether all were closed within the bound
     */
    boolean closeAll(Duration bound) throws InterruptedException {
        ExecutorService closers = Executors.newFixedThreadPool(CLOSING_THREADS);
        List.copyOf(open).forEach(client -> closers.execute(() -> close(client)));
        closers.shutdown();
        return closers.awaitTermination(bound.toMillis(), TimeUnit.MILLISECONDS);
    }
}
