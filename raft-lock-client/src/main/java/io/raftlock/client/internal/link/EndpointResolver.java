package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.io.HostResolver;
import io.raftlock.io.NameLookups;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The client's {@link HostResolver}. Owned by the loop.
 *
 * <p>Java caches the addresses of a name for 30 s, during which a node whose address has changed
 * cannot be reached. That setting is JVM-wide, so a library must not change it. But the cache is
 * case-sensitive and DNS is not, so each lookup bypasses the cache by varying the case of the name.
 */
final class EndpointResolver {
    /** Large enough that no variant is reused while it is still in Java's cache. */
    private static final int CASE_VARIANTS = 64;

    private final Loop loop;
    private final NameLookups.Service service;
    private final HostResolver resolver;

    /** Counted on the threads that look up. */
    private final AtomicInteger lookups = new AtomicInteger();

    EndpointResolver(Loop loop, Executor threads, NameLookups.Service service) {
        this.loop = loop;
        this.service = service;
        resolver = new HostResolver(new NameLookups(threads, this::lookUp), loop::nanoTime);
    }

    /** Passes the addresses of a name to the callback, later and on the loop. */
    void resolve(String host, Consumer<List<InetAddress>> callback) {
        resolver.resolve(host, task -> loop.schedule(task, HostResolver.SLOW_LOOKUP_NANOS))
                .thenAccept(addresses -> loop.execute(() -> callback.accept(addresses)));
    }

    void recordAttempt(InetAddress address) {
        resolver.recordAttempt(address);
    }

    /**
     * Returns the name with a different pattern of upper and lower case for each number; unchanged
     * for 0.
     */
    static String caseVariant(String name, int number) {
        StringBuilder spelling = new StringBuilder(name);
        int bits = number;
        for (int index = 0; index < name.length() && bits != 0; index++) {
            char letter = name.charAt(index);
            if ((letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z')) {
                spelling.setCharAt(index, (bits & 1) == 0 ? letter : (char) (letter ^ 0x20));
                bits >>= 1;
            }
        }
        return spelling.toString();
    }

    private InetAddress[] lookUp(String name) throws UnknownHostException {
        String spelling =
                caseVariant(name, Math.floorMod(lookups.getAndIncrement(), CASE_VARIANTS));
        try {
            InetAddress[] addresses = service.addressesOf(spelling).clone();
            for (int index = 0; index < addresses.length; index++) {
                addresses[index] = InetAddress.getByAddress(name, addresses[index].getAddress());
            }
            return addresses;
        } catch (UnknownHostException unknown) {
            if (spelling.equals(name)) {
                throw unknown;
            }
            // Some name services do distinguish case, for example a hosts file.
            return service.addressesOf(name);
        }
    }
}
