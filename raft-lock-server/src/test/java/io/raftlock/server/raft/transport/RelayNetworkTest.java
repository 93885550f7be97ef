package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.Patience;
import io.raftlock.server.config.NodeConfig.Tls;
import io.raftlock.server.relay.RelayHost;
import io.raftlock.server.relay.RelayWire;
import io.raftlock.server.tls.NodeTls;
import io.raftlock.server.tls.TrialAuthority;
import io.raftlock.server.wire.Initializer;
import io.raftlock.server.wire.Sockets;
import io.raftlock.tls.Identity;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Who may open a relay link to a Raft port, and to whom a node opens one. */
class RelayNetworkTest {
    private static final String HOST = "127.0.0.1";
    private static final String CLUSTER = "ours";

    /** Never dialed, since it answers no pings. */
    private static final Endpoint MEMBER = new Endpoint(HOST, 1);

    private final LoopbackPorts ports = new LoopbackPorts();
    private final Deque<Runnable> cleanUps = new ArrayDeque<>();

    @TempDir Path folder;

    @AfterEach
    void stop() {
        cleanUps.forEach(Runnable::run);
    }

    /** Accepts nodes of its cluster, and those that do not say. */
    private record ClusterName(String own, boolean acceptsAnyCaller) implements Introductions {
        @Override
        public String checkCaller(String introduction) {
            return acceptsAnyCaller ? null : checkPeer(introduction);
        }

        @Override
        public String checkPeer(String introduction) {
            return introduction.isEmpty() || introduction.equals(own) ? null : "is foreign";
        }
    }

    private static final class LinkEnd implements RelayWire.Listener {
        final RelayWire wire;
        final BlockingQueue<byte[]> batches = new LinkedBlockingQueue<>();
        volatile boolean isClosed;

        LinkEnd(RelayWire wire) {
            this.wire = wire;
        }

        @Override
        public void received(byte[] batch) {
            batches.add(batch);
        }

        @Override
        public void writable() {}

        @Override
        public void closed() {
            isClosed = true;
        }
    }

    private static final class Node implements RelayHost {
        final List<Endpoint> members = new CopyOnWriteArrayList<>(List.of(MEMBER));
        final BlockingQueue<LinkEnd> dialed = new LinkedBlockingQueue<>();
        final BlockingQueue<LinkEnd> accepted = new LinkedBlockingQueue<>();
        volatile boolean knowsCluster = true;
        TransportSettings settings;

        /** Learns of the other node as a member, from the answer to a ping. */
        void hearFrom(Node other) {
            members.add(other.settings.self());
            settings.pings().recordReply(other.settings.self(), other.settings.pings().ownReply());
        }

        @Override
        public RelayWire.Listener dialed(String memberId, RelayWire wire, boolean isShared) {
            LinkEnd end = new LinkEnd(wire);
            dialed.add(end);
            return end;
        }

        @Override
        public RelayWire.Listener accepted(RelayWire wire) {
            LinkEnd end = new LinkEnd(wire);
            accepted.add(end);
            return end;
        }
    }

    private Node start(TransportSecurity security) {
        return start(security, new ClusterName(CLUSTER, false));
    }

    private Node start(TransportSecurity security, Introductions introductions) {
        Node node = new Node();
        Endpoint self = new Endpoint(HOST, ports.next());
        node.settings =
                TransportSettings.of(
                        self,
                        () -> List.copyOf(node.members),
                        new Replication(),
                        new PeerFormats(1),
                        introductions,
                        security,
                        LinkFaults.NONE);
        NettyRpcServer server = NettyRpcServer.forRaft(self, node.settings, Runnable::run);
        RelayNetwork network =
                new RelayNetwork(node.settings, node, () -> node.knowsCluster, Endpoint::toString);
        cleanUps.push(server::shutdown);
        cleanUps.push(network::close);
        network.start(server);
        assertThat(server.init(null)).isTrue();
        return node;
    }

    private TransportSecurity tls() throws IOException {
        Instant from = Instant.now().minus(Duration.ofDays(1));
        Instant until = Instant.now().plus(Duration.ofDays(100));
        TrialAuthority authority = TrialAuthority.create(from, until);
        Identity node = authority.node("node", List.of(HOST), from, until);
        Tls files =
                new Tls(
                        write("node.pem", TrialAuthority.certificatePem(node)),
                        write("node.key", TrialAuthority.keyPem(node)),
                        write("ca.pem", TrialAuthority.certificatePem(authority.own())),
                        Tls.Mode.REQUIRED);
        NodeTls tls = new NodeTls(files, false, List.of(HOST));
        cleanUps.push(tls::close);
        return new TlsTransport(tls.nodePort(), tls.links());
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(Patience.SECONDS, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    /** Sends the requests on a new connection, and returns the answer to the last one. */
    private Frame ask(Node node, Message... requests) throws InterruptedException {
        BlockingQueue<Frame> answers = new LinkedBlockingQueue<>();
        SimpleChannelInboundHandler<Frame> reader =
                new SimpleChannelInboundHandler<>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext ctx, Frame answer) {
                        answers.add(answer);
                    }
                };
        Endpoint address = node.settings.self();
        Initializer handlers =
                new Initializer(
                        channel -> {
                            node.settings.security().secureOutbound(channel.pipeline(), address);
                            Pipelines.addFraming(
                                    channel.pipeline(), RaftMessage.Direction.RESPONSE, reader);
                        });
        EventLoopGroup loop = Sockets.loops(1, "caller");
        cleanUps.push(() -> Sockets.stop(loop).awaitUninterruptibly());
        Channel channel =
                Sockets.client()
                        .group(loop)
                        .handler(handlers)
                        .connect(HOST, address.getPort())
                        .sync()
                        .channel();
        Frame answer = null;
        for (Message request : requests) {
            channel.writeAndFlush(Frame.of(1, request).encode(channel.alloc())).sync();
            answer = next(answers);
        }
        return answer;
    }

    private static Message from(Object sender) {
        return BytesValue.of(ByteString.copyFromUtf8(sender.toString()));
    }

    /** Returns why the node refuses the link, or null if it accepts it. */
    private String refusal(Node node, String cluster, Object sender) throws InterruptedException {
        Frame answer = ask(node, IntroductionText.encodeRequest(cluster), from(sender));
        return IntroductionText.refusalIn(answer.body());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void membersLinkUpAndKnowWhetherTheLinkIsEncrypted(boolean hasTls) throws Exception {
        TransportSecurity security = hasTls ? tls() : TransportSecurity.PLAIN;
        Node follower = start(security);
        Node leader = start(security);
        leader.members.add(follower.settings.self());
        follower.hearFrom(leader);
        LinkEnd near = next(follower.dialed);
        LinkEnd far = next(leader.accepted);
        near.wire.send(new byte[] {1});
        far.wire.send(new byte[] {2});
        assertThat(next(far.batches)).containsExactly(1);
        assertThat(next(near.batches)).containsExactly(2);
        assertThat(List.of(near, far)).allMatch(end -> end.wire.isEncrypted() == hasTls);
    }

    @Test
    void aLinkMustNameAMemberAsItsSender() throws Exception {
        Node node = start(TransportSecurity.PLAIN);
        assertThat(refusal(node, CLUSTER, "")).contains("not known as a member");
        assertThat(refusal(node, CLUSTER, HOST + ":2")).contains("not known as a member");
        assertThat(node.accepted).isEmpty();
        assertThat(refusal(node, CLUSTER, MEMBER)).isNull();
    }

    @Test
    void theSenderMustMatchItsCertificate() throws Exception {
        Node node = start(tls());
        Endpoint elsewhere = new Endpoint("127.0.0.2", 1);
        node.members.add(elsewhere);
        assertThat(refusal(node, CLUSTER, elsewhere)).contains("has a certificate for");
        assertThat(refusal(node, CLUSTER, MEMBER)).isNull();
    }

    @Test
    void theSenderMustIntroduceItselfAsANodeOfThisCluster() throws Exception {
        Node node = start(TransportSecurity.PLAIN);
        assertThat(refusal(node, "theirs", MEMBER)).isEqualTo("is foreign");
        assertThat(refusal(node, "", MEMBER)).isNotNull();
        assertThat(IntroductionText.refusalIn(ask(node, from(MEMBER)).body())).isNotNull();
    }

    @Test
    void anUnknownMembershipRefusesEverybody() throws Exception {
        Node node = start(TransportSecurity.PLAIN);
        node.knowsCluster = false;
        assertThat(refusal(node, CLUSTER, MEMBER)).isNotNull();
        node.knowsCluster = true;
        node.members.clear();
        assertThat(refusal(node, CLUSTER, MEMBER)).isNotNull();
    }

    @Test
    void aConnectionThatServesRaftCannotBecomeALink() throws Exception {
        Frame answer =
                ask(
                        start(TransportSecurity.PLAIN),
                        IntroductionText.encodeRequest(CLUSTER),
                        PingRequest.newBuilder().setSendTimestamp(0).build(),
                        from(MEMBER));
        assertThat(answer.type()).isNotEqualTo(RaftMessage.RELAY_RESPONSE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRemovalClosesTheLinkWhicheverEndKnowsOfIt(boolean leaderKnows) throws Exception {
        Node follower = start(TransportSecurity.PLAIN);
        Node leader = start(TransportSecurity.PLAIN);
        leader.members.add(follower.settings.self());
        follower.hearFrom(leader);
        LinkEnd near = next(follower.dialed);
        LinkEnd far = next(leader.accepted);
        (leaderKnows ? leader : follower).members.retainAll(List.of(MEMBER));
        Await.until("both ends are closed", Patience.LONG, () -> near.isClosed && far.isClosed);
    }

    @Test
    void noClientIsRelayedToANodeOfAnotherCluster() throws Exception {
        Node follower = start(TransportSecurity.PLAIN);
        Node foreign = start(TransportSecurity.PLAIN, new ClusterName("theirs", true));
        foreign.members.add(follower.settings.self());
        follower.hearFrom(foreign);
        LinkEnd far = next(foreign.accepted);
        Await.until("a verdict", Patience.LONG, () -> far.isClosed || !follower.dialed.isEmpty());
        assertThat(follower.dialed).isEmpty();
    }

    @Test
    void aPeerIsDialedOnceForEachAnswerToAPing() throws Exception {
        Node node = start(TransportSecurity.PLAIN);
        PeerPings pings = node.settings.pings();
        try (ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Endpoint peer = new Endpoint(HOST, port.getLocalPort());
            node.members.add(peer);
            pings.recordReply(peer, pings.ownReply());
            port.setSoTimeout(1_000 * Patience.SECONDS);
            port.accept().close();

            port.setSoTimeout(1_000);
            assertThatThrownBy(port::accept).isInstanceOf(SocketTimeoutException.class);
        }
    }
}
