package io.raftlock.client.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.raftlock.client.Patience;
import io.raftlock.io.HostPort;
import io.raftlock.io.NameLookups;
import io.raftlock.protocol.ResponseFrame;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

class NettyTransportTest {
    private final NettyLoop loop = new NettyLoop(new IoThreads(1));
    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    private NettyTransport transport;
    private ServerSocket server;

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        transport.shutDown();
        loop.shutDown();
    }

    private final class Recorder implements Transport.Listener {
        @Override
        public void connected() {
            tell("connected");
        }

        @Override
        public void received(ResponseFrame frame) {
            tell("received");
        }

        @Override
        public void closed(String reason) {
            tell(reason);
        }

        private void tell(String what) {
            told.add(what + (loop.inLoop() ? "" : ", on another thread"));
        }
    }

    private void connect(
            String host, NameLookups.Service names, ChannelFactory<SocketChannel> sockets) {
        transport = new NettyTransport(loop, "test-lookup", null, names, sockets);
        HostPort address = new HostPort(host, server.getLocalPort());
        loop.execute(() -> transport.connect(address, new Recorder()));
    }

    private void connect(String host, NameLookups.Service names) {
        connect(host, names, NioSocketChannel::new);
    }

    private void connect() {
        connect("127.0.0.1", InetAddress::getAllByName);
    }

    private String next() throws InterruptedException {
        return told.poll(Patience.SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void aConnectionForWhichThereIsNoSocketIsClosedAndSaysWhy() throws Exception {
        connect(
                "127.0.0.1",
                InetAddress::getAllByName,
                () -> {
                    throw new ChannelException("too many open files");
                });
        assertThat(next()).contains("too many open files").doesNotContain("thread");
    }

    @Test
    void anAddressOfANameThatRefusesIsFollowedByTheNext() throws Exception {
        InetAddress nobody = InetAddress.getAllByName("::1")[0];
        InetAddress somebody = server.getInetAddress();
        connect("lock.test", name -> new InetAddress[] {nobody, somebody});
        assertThat(next()).isEqualTo("connected");
    }

    @Test
    void aNameWithoutAnAddressThatAnswersSaysWhy() throws Exception {
        InetAddress somebody = server.getInetAddress();
        server.close();
        connect("lock.test", name -> new InetAddress[] {somebody, somebody});
        assertThat(next()).contains("refused");
        assertThat(told).isEmpty();
    }

    @Test
    void aNameThatNobodyKnowsSaysSo() throws Exception {
        connect(
                "lock.test",
                name -> {
                    throw new UnknownHostException(name);
                });
        assertThat(next()).isEqualTo("unknown host");
    }

    @Test
    void aPortThatSpeaksHttpSaysWhichPortIsMeant() throws Exception {
        connect();
        assertThat(next()).isEqualTo("connected");
        try (Socket accepted = server.accept()) {
            accepted.getOutputStream()
                    .write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(next()).contains("speaks HTTP", "client address");
        }
    }

    @Test
    void aPortThatClosesWithoutAWordSaysWhichPortIsMeant() throws Exception {
        connect();
        assertThat(next()).isEqualTo("connected");
        server.accept().close();
        assertThat(next()).contains("raft address", "client address");
    }

    @Test
    void aPortThatAnswersSomethingElseSaysWhichPortIsMeant() throws Exception {
        connect();
        assertThat(next()).isEqualTo("connected");
        try (Socket accepted = server.accept()) {
            accepted.getOutputStream().write(new byte[] {0, 0, 0, 2, 99, 99});
            assertThat(next()).contains("does not speak the lock protocol", "client address");
        }
    }
}
