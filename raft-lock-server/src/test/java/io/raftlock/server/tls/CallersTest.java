package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;

/** Which host a caller's certificate is for, and whose handshake is computed. */
class CallersTest {
    @ParameterizedTest
    @CsvSource({
        "lock-1.example, LOCK-1.example, true",
        "lock-1.example, lock-1xexample, false",
        "*.locks.example, n1.locks.example, true",
        "*.locks.example, a.n1.locks.example, false",
        "*.locks.example, locks.example, false",
        "0:0:0:0:0:0:0:1, ::1, true",
        "127.0.0.1, 127.0.0.2, false",
        "*.0.0.1, 127.0.0.1, false"
    })
    void aNameCoversHostsAsInHttps(String name, String host, boolean isCovered) {
        assertThat(PeerCertificate.covers(name, host)).isEqualTo(isCovered);
    }

    @Test
    void aCallerThatHasGivenUpCostsNoHandshake() {
        EmbeddedChannel gone = new EmbeddedChannel();
        List<Runnable> queue = new ArrayList<>();
        List<String> computed = new ArrayList<>();
        NodeTls.whileOpen(gone, queue::add).execute(() -> computed.add("gone"));
        NodeTls.whileOpen(new EmbeddedChannel(), queue::add).execute(() -> computed.add("waiting"));

        gone.close();
        queue.forEach(Runnable::run);

        assertThat(computed).containsExactly("waiting");
    }
}
