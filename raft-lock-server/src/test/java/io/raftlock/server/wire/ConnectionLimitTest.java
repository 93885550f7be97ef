package io.raftlock.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.stream.Stream;

class ConnectionLimitTest {
    private static final int MOST = 4;

    private final ConnectionLimit limit = new ConnectionLimit(MOST, new ConnectionLog("port"));
    private long nowNanos;

    /** Returns a connection that is open if it was admitted. */
    private Channel connect(String host) {
        Channel channel =
                new EmbeddedChannel() {
                    @Override
                    protected SocketAddress remoteAddress0() {
                        return InetSocketAddress.createUnresolved(host, 1);
                    }
                };
        if (!limit.admit(channel, nowNanos++)) {
            channel.close();
        }
        return channel;
    }

    private List<Channel> fill(String... hosts) {
        return Stream.of(hosts).map(this::connect).toList();
    }

    @Test
    void trustedCallersKeepTheirPlacesUntilTheyLeave() {
        List<Channel> users = fill("a", "a", "a", "a");
        users.forEach(limit::trust);
        nowNanos += ConnectionLimit.HANDSHAKE_ALLOWANCE_NANOS;
        assertThat(connect("b").isOpen()).isFalse();
        assertThat(users).allMatch(Channel::isOpen);

        users.get(0).close();
        assertThat(connect("b").isOpen()).isTrue();
    }

    @Test
    void aFullPortEvictsItsNewestSpareBeforeItRefusesAnyone() {
        List<Channel> users = fill("a", "a", "a", "a");
        users.forEach(limit::trust);
        users.forEach(user -> limit.setSpare(user, true));
        limit.setSpare(users.get(3), false);
        users.get(2).close();
        limit.trust(connect("b"));

        limit.trust(connect("b"));
        assertThat(users).map(Channel::isOpen).containsExactly(true, false, false, true);
        limit.trust(connect("b"));
        assertThat(connect("b").isOpen()).isFalse();
        assertThat(users).map(Channel::isOpen).containsExactly(false, false, false, true);
        assertThat(limit.count()).isEqualTo(MOST);
    }

    @Test
    void aFloodNeitherLocksOutNorEvictsTheSlowCallerOfAnotherHost() {
        fill("flood", "flood", "flood", "flood");
        Channel slow = connect("b");
        for (int round = 0; round < 100; round++) {
            nowNanos += ConnectionLimit.HANDSHAKE_ALLOWANCE_NANOS / 10;
            connect("flood");
        }
        assertThat(slow.isOpen()).isTrue();
        assertThat(limit.count()).isEqualTo(MOST);
    }

    @Test
    void amongEqualsTheOldestIsEvictedOnceItHasHadItsTime() {
        List<Channel> strangers = fill("d", "a", "c", "b");
        assertThat(connect("e").isOpen()).isFalse();

        nowNanos += ConnectionLimit.HANDSHAKE_ALLOWANCE_NANOS;
        assertThat(connect("e").isOpen()).isTrue();
        assertThat(strangers).map(Channel::isOpen).containsExactly(false, true, true, true);

        limit.trust(strangers.get(0));
        assertThat(limit.count()).isEqualTo(MOST);
    }
}
