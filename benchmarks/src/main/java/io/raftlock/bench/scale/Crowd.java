package io.raftlock.bench.scale;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.client.LockDetails;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Many callers of one lock, spread over a few clients, and a holder with a client of its own that
 * keeps them waiting. Each method returns when the cluster has done its part. Owned by one thread.
 */
final class Crowd implements AutoCloseable {
    private static final Duration BOUND = Duration.ofMinutes(5);

    private final Nodes nodes;
    private final CrowdCase kind;
    private final int size;
    private final Clients clients;
    private final Clients holderClients;
    private final RaftLockClient holder;
    private final LockGrant barrier;
    private final List<CompletableFuture<LockGrant>> acquires = new ArrayList<>();

    Crowd(Nodes nodes, CrowdCase kind, int size, int clientCount) {
        this.nodes = nodes;
        this.kind = kind;
        this.size = size;
        clients = new Clients(nodes, clientCount);
        holderClients = new Clients(nodes, 1);
        holder = holderClients.of(0);
        barrier = kind.barrier(holder).acquire();
    }

    void queue() throws InterruptedException {
        for (int caller = 0; caller < size; caller++) {
            acquires.add(kind.lock(clients.of(caller)).acquireAsync(kind.options()));
        }
        nodes.awaitWaiters(size);
    }

    /** Lets all readers in, and checks that they hold the lock at the same time. */
    void grantAll() throws InterruptedException {
        barrier.release();
        await("all readers get the lock", allOf(acquires));
        int holders = holder.details(barrier.lockName()).map(LockDetails::holderCount).orElse(0);
        if (holders != size) {
            throw new LoadFailure("%d readers hold the lock, expected %d".formatted(holders, size));
        }
    }

    /** Passes the mutex through that many callers. */
    void handOff(int times) throws InterruptedException {
        AtomicInteger left = new AtomicInteger(times);
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        for (CompletableFuture<LockGrant> acquire : acquires) {
            acquire.thenAccept(
                    grant -> {
                        if (left.decrementAndGet() > 0) {
                            grant.releaseAsync();
                        } else {
                            done.complete(true);
                        }
                    });
        }
        barrier.release();
        await("the lock is handed on", done);
    }

    void release() throws InterruptedException {
        await(
                "all readers release the lock",
                allOf(
                        acquires.stream()
                                .map(each -> each.thenCompose(LockGrant::releaseAsync))
                                .toList()));
        awaitGone();
    }

    void closeClients() throws InterruptedException {
        clients.close();
        nodes.awaitWaiters(0);
        if (barrier.isHeld()) {
            barrier.release();
        }
        awaitGone();
    }

    /** Waits until nobody of the crowd is left, which a writer learns by getting the lock. */
    void awaitGone() throws InterruptedException {
        await(
                "the lock becomes free",
                kind.barrier(holder).acquireAsync().thenCompose(LockGrant::releaseAsync));
    }

    private static CompletableFuture<?> allOf(List<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    private static void await(String what, CompletableFuture<?> future)
            throws InterruptedException {
        try {
            future.get(BOUND.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new LoadFailure("expected that " + what, e);
        }
    }

    @Override
    public void close() {
        clients.close();
        holderClients.close();
    }
}
