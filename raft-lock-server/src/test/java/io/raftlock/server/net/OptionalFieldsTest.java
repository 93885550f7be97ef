package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;

/** What a node does with optional fields that it does not know. */
class OptionalFieldsTest {
    private final TestClient client = new TestClient(new TestLeader().frontEnd);

    /** Sends the request with bytes after its fields. */
    private void send(Request request, int... extra) {
        ByteBuf frame = Unpooled.buffer();
        FramePipeline.writeFrame(new RequestFrame(0, 1, request), frame);
        for (int each : extra) {
            frame.writeByte(each);
        }
        client.sendBytes(frame.setInt(0, frame.readableBytes() - Integer.BYTES));
    }

    @Test
    void aFieldBelow128IsSkipped() {
        client.ask(new Request.Hello(1, 6));
        send(new Request.Status(), 127, 0, 1, 9);
        assertThat(client.push()).isInstanceOf(Response.NodeStatus.class);
    }

    @Test
    void anUnknownFieldFrom128OnIsRefusedAndTheConnectionStays() {
        client.ask(new Request.Hello(1, 6));
        send(new Request.Status(), 255, 0, 1, 9);
        assertThat(client.push())
                .isEqualTo(
                        new Response.Refused(
                                ErrorCode.UNSUPPORTED_VERSION,
                                "this node does not know field 255 of STATUS: upgrade the node"));
        assertThat(client.ask(new Request.Status())).isInstanceOf(Response.NodeStatus.class);
    }

    @Test
    void aRefusedHelloCanBeSentAgainWithoutTheField() {
        send(new Request.Hello(1, 6), 255, 0, 0);
        assertThat(client.push()).isInstanceOf(Response.Refused.class);
        assertThat(client.ask(new Request.Hello(1, 6))).isEqualTo(new Response.Welcome(6, "n1"));
    }

    @Test
    void bytesThatAreNoFieldCloseTheConnection() {
        client.ask(new Request.Hello(1, 6));
        send(new Request.Status(), 127, 0, 2, 9);
        assertThat(client.isOpen()).isFalse();
    }
}
