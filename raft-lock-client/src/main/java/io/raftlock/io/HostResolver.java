package io.raftlock.io;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Resolves the host names of nodes without blocking, and returns their addresses in the order in
 * which to try them. A name keeps its last addresses while lookups fail or are slow. That is safe
 * even if an address has been reassigned, because nodes identify themselves on each connection. For
 * use by any thread.
 *
 * <p>Netty's own resolver is not used, because it would add a dependency to every application.
 */
public final class HostResolver {
    /** How long to wait for the name service before using its previous answer. */
    public static final long SLOW_LOOKUP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Exceeds the number of nodes that anybody knows at a time. */
    private static final int MAX_NAMES = 64;

    /** An address that was tried this recently is ordered after the name's other addresses. */
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NameLookups lookups;
    private final LongSupplier nanoTime;

    // Guarded by this.
    private final Map<String, List<InetAddress>> lastKnown = new HashMap<>();

    /** In the order of the attempts. */
    private final SequencedMap<InetAddress, Long> lastAttemptNanos = new LinkedHashMap<>();

    public HostResolver(NameLookups lookups, LongSupplier nanoTime) {
        this.lookups = lookups;
        this.nanoTime = nanoTime;
    }

    /**
     * Returns the name's addresses; none if it never had any.
     *
     * @param timer runs a task after {@link #SLOW_LOOKUP_NANOS}
     */
    public CompletableFuture<List<InetAddress>> resolve(String host, Consumer<Runnable> timer) {
        CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
        lookups.lookUp(host).thenAccept(found -> result.complete(update(host, found)));
        if (!result.isDone() && !update(host, List.of()).isEmpty()) {
            timer.accept(() -> result.complete(update(host, List.of())));
        }
        return result;
    }

    /** Records a connection attempt, so that the other addresses are tried first if it fails. */
    public synchronized void recordAttempt(InetAddress address) {
        lastAttemptNanos.putLast(address, nanoTime.getAsLong());
    }

    /** Remembers what was found, and returns the known addresses, least recently tried first. */
    private synchronized List<InetAddress> update(String host, List<InetAddress> found) {
        if (!found.isEmpty()) {
            if (lastKnown.size() == MAX_NAMES && !lastKnown.containsKey(host)) {
                lastKnown.clear();
            }
            lastKnown.put(host, found);
        }
        long now = nanoTime.getAsLong();
        lastAttemptNanos.values().removeIf(triedAt -> now - triedAt >= RECENT_NANOS);
        List<InetAddress> tried = List.copyOf(lastAttemptNanos.keySet());
        return lastKnown.getOrDefault(host, List.of()).stream()
                .sorted(Comparator.comparingInt(tried::indexOf))
                .toList();
    }
}
