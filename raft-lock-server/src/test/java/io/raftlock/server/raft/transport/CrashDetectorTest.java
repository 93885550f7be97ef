package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

import io.netty.channel.Channel;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

class CrashDetectorTest {
    private final BlockingQueue<PeerId> crashes = new LinkedBlockingQueue<>();
    private final CrashDetector detector =
            new CrashDetector(TransportSettings.plain(new Endpoint("127.0.0.1", 1)), crashes::add);

    private ServerSocket port;
    private PeerId leader;

    @BeforeEach
    void listen() throws IOException {
        port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        port.setSoTimeout((int) Patience.LONG.toMillis());
        leader = new PeerId("127.0.0.1", port.getLocalPort());
    }

    @AfterEach
    void stop() throws IOException {
        port.close();
        detector.close();
    }

    @Test
    void aPortThatClosesAfterTheConnectionsIsProbedAgain() throws Exception {
        connectionOf(leader).close();
        port.accept().close();
        port.close();

        assertThat(nextCrash()).isEqualTo(leader);
    }

    @Test
    void aLeaderThatAcceptsProbesHasNotCrashed() throws Exception {
        connectionOf(leader).close();
        for (int probe = 0; probe < CrashDetector.MAX_PROBES; probe++) {
            port.accept().close();
        }

        assertNoCrashSoFar();
    }

    @Test
    void aLeaderWithAnOpenConnectionHasNotCrashed() throws Exception {
        Channel entries = connectionOf(leader);
        Channel heartbeats = connectionOf(leader);
        port.close();

        entries.close();
        assertNoCrashSoFar();

        heartbeats.close();
        assertThat(nextCrash()).isEqualTo(leader);
    }

    @Test
    void otherFailuresToConnectAreNoRefusals() {
        assertThat(CrashDetector.isConnectionRefused(new ConnectTimeoutException())).isFalse();
        assertThat(CrashDetector.isConnectionRefused(new NoRouteToHostException())).isFalse();
        assertThat(CrashDetector.isConnectionRefused(new UnknownHostException())).isFalse();
        assertThat(CrashDetector.isConnectionRefused(new SocketException("Connection reset")))
                .isFalse();
    }

    /** Crashes are reported in order, so an earlier one would come before that of another node. */
    private void assertNoCrashSoFar() throws Exception {
        PeerId other = new PeerId("127.0.0.1", new LoopbackPorts().next(), 1);
        connectionOf(other).close();
        assertThat(nextCrash()).isEqualTo(other);
    }

    private Channel connectionOf(PeerId sender) {
        Channel channel = new EmbeddedChannel();
        detector.watch(sender.toString(), channel);
        return channel;
    }

    private PeerId nextCrash() throws InterruptedException {
        return crashes.poll(Patience.SECONDS, TimeUnit.SECONDS);
    }
}
