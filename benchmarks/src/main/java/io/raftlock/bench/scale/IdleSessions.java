package io.raftlock.bench.scale;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.PlainSession;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Many sessions that do nothing but live: what clients that hold locks for long cost a node. In
 * this process they cost far less than clients would. Each has a connection of its own and is kept
 * alive by it, until there are as many as this process may have. Those that follow were given a TTL
 * that is longer than anything is measured.
 */
final class IdleSessions implements Ballast {
    /** As many as a client sends that waits for nothing, if its TTL is 40 s at most. */
    private static final int KEEP_ALIVES_PER_TTL = 4;

    private static final Duration LONG_TTL = Duration.ofHours(1);
    private static final String NAME = "idle";
    private static final int UNDER_WAY = 256;
    private static final long POLL_MILLIS = 2;
    private static final Duration CONNECT_BOUND = Duration.ofSeconds(5);
    private static final Duration BOUND = Duration.ofMinutes(10);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Queue<NodeConnection> connected = new ConcurrentLinkedQueue<>();
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger lost = new AtomicInteger();
    private final String leader;
    private final Duration ttl;
    private final int connections;

    /** The first one without a connection to keep it alive: by its own the others are opened. */
    private @Nullable CompletableFuture<PlainSession> opener;

    private int asked;
    private volatile long everyNanos;
    private volatile boolean closing;

    /**
     * @param leader host:port where they connect to
     * @param ttl of those with a connection
     * @param connections how many are kept alive by a connection of their own
     */
    IdleSessions(String leader, Duration ttl, int connections) {
        this.leader = leader;
        this.ttl = ttl;
        this.connections = connections;
        everyNanos = ttl.toNanos() / KEEP_ALIVES_PER_TTL;
    }

    /** Returns how many keep-alives so many sessions send in a second. */
    double keepAlivesPerSecond(int sessions) {
        return sessions * (double) KEEP_ALIVES_PER_TTL / ttl.toSeconds();
    }

    /**
     * From now on those with a connection send as many keep-alives as all that are open would, had
     * they connections too.
     */
    void keepAliveForAll() {
        int connected = Math.min(open.get(), connections);
        everyNanos = (long) (connected * 1e9 / keepAlivesPerSecond(open.get()));
    }

    @Override
    public void growTo(int total) throws InterruptedException {
        long end = System.nanoTime() + BOUND.toNanos();
        Progress progress = new Progress("sessions", total);
        while (open.get() < total) {
            if (System.nanoTime() - end > 0 || lost.get() > 0) {
                throw new LoadFailure(
                        "only %d of %d sessions are open after at most %d s, %d lost"
                                .formatted(open.get(), total, BOUND.toSeconds(), lost.get()));
            }
            if (asked < total && asked - open.get() < UNDER_WAY) {
                ask();
                asked++;
            } else {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
            progress.at(open.get());
        }
    }

    /** Returns how many connections were lost, or sessions ended. */
    int lost() {
        return lost.get();
    }

    @Override
    public void close() {
        closing = true;
        timer.shutdownNow();
        connected.forEach(NodeConnection::close);
    }

    private void ask() {
        var _ =
                (asked < connections ? openConnected() : openNext())
                        .whenComplete(
                                (session, failure) -> {
                                    if (failure == null) {
                                        open.incrementAndGet();
                                    } else {
                                        countLost();
                                    }
                                });
    }

    private CompletableFuture<PlainSession> openConnected() {
        return open(ttl)
                .whenComplete(
                        (session, failure) -> {
                            if (failure == null) {
                                // Spread, as those of clients that began at different times are.
                                long first = ThreadLocalRandom.current().nextLong(everyNanos);
                                keepAliveIn(first, session);
                            }
                        });
    }

    private CompletableFuture<PlainSession> openNext() {
        if (opener == null) {
            opener = open(LONG_TTL);
            return opener;
        }
        return opener.thenCompose(first -> PlainSession.open(first.connection(), LONG_TTL, NAME));
    }

    private CompletableFuture<PlainSession> open(Duration wantedTtl) {
        return NodeConnection.connect(leader, CONNECT_BOUND)
                .thenCompose(
                        connection -> {
                            connected.add(connection);
                            connection.onClose(this::countLost);
                            return PlainSession.open(connection, wantedTtl, NAME);
                        });
    }

    private void keepAliveIn(long nanos, PlainSession session) {
        var _ = timer.schedule(() -> keepAlive(session), nanos, TimeUnit.NANOSECONDS);
    }

    private void keepAlive(PlainSession session) {
        var _ =
                session.keepAlive()
                        .whenComplete(
                                (kept, failure) -> {
                                    if (failure != null) {
                                        session.connection().close();
                                    }
                                });
        if (session.connection().isOpen()) {
            keepAliveIn(everyNanos, session);
        }
    }

    private void countLost() {
        if (!closing) {
            lost.incrementAndGet();
        }
    }
}
