package io.raftlock.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.resolver.AddressResolver;
import io.netty.util.concurrent.Future;
import io.raftlock.io.NameLookups;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** Peers with several addresses, and a name service that is slow or down. */
class PeerResolverTest {
    private static final InetAddress[] NONE = {};

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Queue<Runnable> lookups = new ArrayDeque<>();
    private InetAddress[] answer = {address(1), address(2), address(3)};
    private long nanos = Long.MAX_VALUE - 5;
    private AddressResolver<InetSocketAddress> resolver;

    @BeforeEach
    void stopTheClock() {
        channel.freezeTime();
        PeerResolver names =
                new PeerResolver(new NameLookups(lookups::add, this::answer), () -> nanos);
        resolver = names.newResolver(channel.eventLoop());
    }

    private InetAddress[] answer(String name) throws UnknownHostException {
        if (answer.length == 0) {
            throw new UnknownHostException(name);
        }
        return answer;
    }

    private static InetAddress address(int last) {
        try {
            return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
        } catch (UnknownHostException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private Future<InetSocketAddress> ask(String host) {
        return resolver.resolve(InetSocketAddress.createUnresolved(host, 7));
    }

    private void answerLookups() {
        while (!lookups.isEmpty()) {
            lookups.remove().run();
        }
    }

    private InetAddress find() {
        Future<InetSocketAddress> found = ask("peer.test");
        assertThat(found.isDone()).as("asked on the loop").isFalse();
        answerLookups();
        return found.getNow().getAddress();
    }

    @Test
    void allAddressesOfAPeerAreTriedInTurn() {
        assertThat(find()).isEqualTo(address(1));
        assertThat(find()).isEqualTo(address(2));
        assertThat(find()).isEqualTo(address(3));
        assertThat(find()).isEqualTo(address(1));
        assertThat(find()).isEqualTo(address(2));
        nanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(find()).isEqualTo(address(1));
    }

    @Test
    void aChangedAddressIsFound() {
        find();
        answer = new InetAddress[] {address(4)};
        assertThat(find()).isEqualTo(address(4));
    }

    @Test
    void theLastAddressesServeWhileTheNameServiceIsDown() {
        find();
        Future<InetSocketAddress> found = ask("peer.test");
        Future<InetSocketAddress> again = ask("peer.test");
        assertThat(lookups).hasSize(1);
        channel.advanceTimeBy(200, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        assertThat(found.isSuccess()).isTrue();
        assertThat(again.isSuccess()).isTrue();
        answerLookups();
        answer = NONE;
        assertThat(find()).isNotNull();
    }

    @Test
    void anUnknownNameFails() {
        answer = NONE;
        Future<InetSocketAddress> found = ask("peer.test");
        answerLookups();
        assertThat(found.cause()).isInstanceOf(UnknownHostException.class);
    }

    @Test
    void addressesAreNotLookedUp() {
        for (String literal : new String[] {"127.0.0.1", "::1", "[::1]"}) {
            assertThat(ask(literal).getNow().getPort()).isEqualTo(7);
        }
        assertThat(lookups).isEmpty();
    }
}
