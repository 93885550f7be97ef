package io.raftlock.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.resolver.AddressResolverGroup;
import io.raftlock.harness.host.Await;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;

/** A caller may take a new bootstrap for each connection. */
class SocketsTest {
    private final EventLoopGroup loops = Sockets.loops(1, "sockets-test");
    private final EventLoop loop = loops.next();

    @AfterEach
    void stop() {
        Sockets.stop(loops).awaitUninterruptibly();
    }

    @Test
    void anEventLoopKeepsNothingOfABootstrap() {
        WeakReference<Object> resolver = new WeakReference<>(resolveWithNewBootstrap());

        Await.until(
                "the resolver is collected",
                Patience.LONG,
                () -> {
                    System.gc();
                    return resolver.get() == null;
                });
    }

    @Test
    void bootstrapsShareTheThreadsThatLookUpNames() {
        long threadsBefore = lookupThreads();

        for (int i = 0; i < 200; i++) {
            Object _ = resolveWithNewBootstrap();
        }

        // A lookup may begin before the previous one's thread is back in the pool.
        assertThat(lookupThreads() - threadsBefore).isLessThan(50);
    }

    private Object resolveWithNewBootstrap() {
        AddressResolverGroup<?> resolvers = Sockets.client().config().resolver();
        resolvers
                .getResolver(loop)
                .resolve(InetSocketAddress.createUnresolved("localhost", 7))
                .syncUninterruptibly();
        return resolvers;
    }

    private static long lookupThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("names-"))
                .count();
    }
}
