package io.raftlock.server.wire;

import io.netty.util.concurrent.DefaultThreadFactory;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Asks the name service on threads of its own, since it may be slow or down. Callers share a lookup
 * that is under way, so each name occupies at most one thread. For use by any thread.
 */
final class NameLookups {
    private static final Logger LOG = LoggerFactory.getLogger(NameLookups.class);

    /** The lookups of this process. Its threads end when they are idle. */
    static final NameLookups SHARED =
            new NameLookups(
                    Executors.newCachedThreadPool(new DefaultThreadFactory("names", true)),
                    InetAddress::getAllByName);

    /** The name service; may block. */
    interface Service {
        InetAddress[] addressesOf(String name) throws UnknownHostException;
    }

    private final Executor executor;
    private final Service service;

    /** The latest lookup of each name. Guarded by this. */
    private final Map<String, CompletableFuture<List<InetAddress>>> lookups = new HashMap<>();

    NameLookups(Executor executor, Service service) {
        this.executor = executor;
        this.service = service;
    }

    /** Returns the addresses of a host, or an empty list if it cannot be resolved. */
    synchronized CompletableFuture<List<InetAddress>> lookUp(String name) {
        lookups.values().removeIf(CompletableFuture::isDone);
        return lookups.computeIfAbsent(
                name, any -> CompletableFuture.supplyAsync(() -> addressesOf(name), executor));
    }

    private List<InetAddress> addressesOf(String name) {
        try {
            return List.of(service.addressesOf(name));
        } catch (UnknownHostException unknown) {
            LOG.debug("{} cannot be resolved", name, unknown);
            return List.of();
        }
    }
}
