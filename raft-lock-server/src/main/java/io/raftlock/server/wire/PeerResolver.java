package io.raftlock.server.wire;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import io.raftlock.io.HostResolver;
import io.raftlock.io.NameLookups;
import io.raftlock.thread.GrowingPool;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A {@link HostResolver} for Netty. An instance owns no threads, and need not be closed. */
public final class PeerResolver extends AddressResolverGroup<InetSocketAddress> {
    /** The lookups of this process. Its threads end when they are idle. */
    public static final NameLookups LOOKUPS =
            new NameLookups(new GrowingPool(Integer.MAX_VALUE, "names"), InetAddress::getAllByName);

    private final HostResolver resolver;

    PeerResolver() {
        this(LOOKUPS, System::nanoTime);
    }

    PeerResolver(NameLookups lookups, LongSupplier nanoTime) {
        resolver = new HostResolver(lookups, nanoTime);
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
                    resolver.resolve(
                                    host,
                                    task ->
                                            loop.schedule(
                                                    task,
                                                    HostResolver.SLOW_LOOKUP_NANOS,
                                                    TimeUnit.NANOSECONDS))
                            .thenAccept(
                                    addresses -> {
                                        // A stopping loop no longer needs the address.
                                        if (!loop.isShuttingDown()) {
                                            complete(promise, host, addresses);
                                        }
                                    });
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

    private void complete(Promise<InetAddress> promise, String host, List<InetAddress> addresses) {
        if (addresses.isEmpty()) {
            promise.tryFailure(new UnknownHostException(host));
        } else {
            resolver.recordAttempt(addresses.get(0));
            promise.trySuccess(addresses.get(0));
        }
    }
}
