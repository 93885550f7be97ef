package io.raftlock.server.wire;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Resolves the host names of peers without blocking an event loop. If a lookup is slow or fails,
 * the last known addresses are used. That is safe, because peers identify themselves on each
 * connection. An instance owns no threads and need not be closed. For use by any thread.
 */
public final class PeerResolver extends AddressResolverGroup<InetSocketAddress> {
    private static final long FALLBACK_DELAY_MILLIS = 200;

    /**
     * If a host is resolved again within this time, the address returned before was probably
     * unusable, so the host's next address is returned.
     */
    private static final long RETRY_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NameLookups lookups;
    private final LongSupplier nanoTime;
    private final ConcurrentMap<String, HostEntry> hosts = new ConcurrentHashMap<>();

    PeerResolver() {
        this(NameLookups.SHARED, System::nanoTime);
    }

    PeerResolver(NameLookups lookups, LongSupplier nanoTime) {
        this.lookups = lookups;
        this.nanoTime = nanoTime;
    }

    /**
     * Shortens the JVM's DNS cache lifetime from 30 s to 1 s, because a peer whose address has
     * changed cannot be reached until the old one expires. Must be called before the first name is
     * resolved.
     */
    public static void forgetSoon() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    /**
     * Returns a new resolver each time. Netty would cache it and register this group with the event
     * loop, which would then keep the group in memory for as long as it runs.
     */
    @Override
    public AddressResolver<InetSocketAddress> getResolver(EventExecutor loop) {
        return newResolver(loop);
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor loop) {
        return new InetNameResolver(loop) {
            @Override
            protected void doResolve(String host, Promise<InetAddress> promise) throws Exception {
                if (isIpLiteral(host)) {
                    promise.setSuccess(InetAddress.getByName(host));
                } else {
                    hosts.computeIfAbsent(host, HostEntry::new).resolve(loop, promise);
                }
            }

            @Override
            protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
                promise.setFailure(new UnsupportedOperationException("only one address at a time"));
            }
        }.asAddressResolver();
    }

    private static boolean isIpLiteral(String host) {
        return NetUtil.isValidIpV4Address(host) || host.indexOf(':') >= 0;
    }

    /** A host name, its last known addresses, and any lookup in progress. */
    private final class HostEntry {
        private final String name;
        private @Nullable CompletableFuture<Void> lookup;
        private List<InetAddress> addresses = List.of();
        private int addressIndex;
        private long lastUsedNanos = nanoTime.getAsLong() - RETRY_WINDOW_NANOS;

        HostEntry(String name) {
            this.name = name;
        }

        void resolve(EventExecutor loop, Promise<InetAddress> promise) {
            startLookup()
                    .thenRun(
                            () -> {
                                // A stopping loop no longer needs the address.
                                if (!loop.isShuttingDown()) {
                                    complete(promise);
                                }
                            });
            if (hasAddresses() && !promise.isDone()) {
                Future<?> fallback =
                        loop.schedule(
                                () -> complete(promise),
                                FALLBACK_DELAY_MILLIS,
                                TimeUnit.MILLISECONDS);
                promise.addListener(done -> fallback.cancel(false));
            }
        }

        /** Starts a lookup, or returns the one that is under way. */
        private synchronized CompletableFuture<Void> startLookup() {
            if (lookup == null || lookup.isDone()) {
                lookup = lookups.lookUp(name).thenAccept(this::update);
            }
            return lookup;
        }

        private synchronized void update(List<InetAddress> found) {
            if (!found.isEmpty()) {
                addresses = found;
            }
        }

        private synchronized boolean hasAddresses() {
            return !addresses.isEmpty();
        }

        private void complete(Promise<InetAddress> promise) {
            if (promise.isDone()) {
                return;
            }
            InetAddress address = nextAddress();
            if (address == null) {
                promise.tryFailure(new UnknownHostException(name));
            } else {
                promise.trySuccess(address);
            }
        }

        private synchronized @Nullable InetAddress nextAddress() {
            if (addresses.isEmpty()) {
                return null;
            }
            long now = nanoTime.getAsLong();
            addressIndex = now - lastUsedNanos < RETRY_WINDOW_NANOS ? addressIndex + 1 : 0;
            lastUsedNanos = now;
            return addresses.get(addressIndex % addresses.size());
        }
    }
}
