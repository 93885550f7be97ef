package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.DataInputStream;
import java.net.Socket;
import java.util.List;

/** A connection is refused only for as long as there is a reason. */
class RefusedCallerTest {
    private static final Message PING = PingRequest.newBuilder().setSendTimestamp(0).build();

    private final NettyRpcServer server =
            NettyRpcServer.forRaft(
                    new Endpoint("127.0.0.1", 0),
                    TransportSettings.of(
                            new Endpoint("127.0.0.1", 0),
                            List::of,
                            new Replication(),
                            new PeerFormats(1),
                            new JoiningNode(),
                            TransportSecurity.PLAIN,
                            LinkFaults.NONE),
                    Runnable::run);

    /** Becomes a member between checking its first caller and responding to it. */
    private static final class JoiningNode implements Introductions {
        private volatile boolean isMember;

        @Override
        public String own() {
            isMember = true;
            return "member";
        }

        @Override
        public @Nullable String checkCaller(String introduction) {
            if (!isMember) {
                return "not a member yet";
            }
            return introduction.equals("leader") ? null : "a stranger";
        }

        @Override
        public @Nullable String checkPeer(String introduction) {
            return null;
        }
    }

    @BeforeEach
    void start() {
        assertThat(server.init(null)).isTrue();
    }

    @AfterEach
    void stop() {
        server.shutdown();
    }

    @Test
    void aNodeThatJoinsWhileTheLeaderIntroducesItselfAcceptsTheLeader() throws Exception {
        try (Socket leader = NettyRpcServerTest.connect(server)) {
            Message answer = call(leader, IntroductionText.encodeRequest("leader"));
            // The leader therefore sees no need to introduce itself again.
            assertThat(IntroductionText.decode(answer)).isEqualTo("member");

            assertThat(call(leader, PING))
                    .isInstanceOfSatisfying(
                            ErrorResponse.class, pong -> assertThat(pong.getErrorCode()).isZero());
        }
    }

    @Test
    void aStrangerStaysRefused() throws Exception {
        try (Socket stranger = NettyRpcServerTest.connect(server)) {
            Message _ = call(stranger, IntroductionText.encodeRequest("stranger"));

            for (int i = 0; i < 2; i++) {
                assertThat(call(stranger, PING))
                        .isEqualTo(InboundConnection.error(RaftError.EACCES, "a stranger"));
            }
        }
    }

    private static Message call(Socket socket, Message request) throws Exception {
        ByteBuf frame = Frame.of(1, request).encode(UnpooledByteBufAllocator.DEFAULT);
        socket.getOutputStream().write(ByteBufUtil.getBytes(frame));
        frame.release();
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return Frame.decode(Unpooled.wrappedBuffer(in.readNBytes(in.readInt()))).body();
    }
}
