package io.raftlock.io;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Asks the name service on other threads, since it may be slow or down. Callers share a lookup that
 * is under way, so each name occupies at most one thread. For use by any thread.
 */
public final class NameLookups {
    /** The name service; may block. */
    public interface Service {
        InetAddress[] addressesOf(String name) throws UnknownHostException;
    }

    private final Executor threads;
    private final Service service;

    /** The latest lookup of each name. Guarded by this. */
    private final Map<String, CompletableFuture<List<InetAddress>>> lookups = new HashMap<>();

    public NameLookups(Executor threads, Service service) {
        this.threads = threads;
        this.service = service;
    }

    /** Returns the addresses of a host, or an empty list if it cannot be resolved. */
    public synchronized CompletableFuture<List<InetAddress>> lookUp(String name) {
        lookups.values().removeIf(CompletableFuture::isDone);
        try {
            return lookups.computeIfAbsent(
                    name, any -> CompletableFuture.supplyAsync(() -> addressesOf(name), threads));
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            return CompletableFuture.completedFuture(List.of());
        }
    }

    private List<InetAddress> addressesOf(String name) {
        try {
            return List.of(service.addressesOf(name));
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }
}
