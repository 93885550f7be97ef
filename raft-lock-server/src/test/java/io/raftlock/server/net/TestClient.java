package io.raftlock.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.wire.BufferBudget;
import io.raftlock.server.wire.BufferMeter;
import io.raftlock.server.wire.ConnectionLimit;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** The client's end of a connection to the front end, in memory. */
final class TestClient {
    /** The node's identity and routes, which {@link #push} skips. */
    final List<Response> announcements = new ArrayList<>();

    private final FrontEnd frontEnd;
    private final EmbeddedChannel channel;
    private final Queue<ResponseFrame> received = new ArrayDeque<>();
    private long lastCall;
    private ClientConnection served;
    private int refusedBusy;
    private boolean isIdentified;

    TestClient(FrontEnd frontEnd) {
        this.frontEnd = frontEnd;
        channel = new EmbeddedChannel();
        channel.freezeTime();
        // In the place of the port's TLS handler, which the meter follows.
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter());
        FramePipeline.addServerHandlers(channel.pipeline());
        channel.pipeline()
                .addLast(
                        new ClientHandler(
                                new ConnectionLimit(1, ClientHandler.CONNECTION_LOG),
                                opened ->
                                        served =
                                                frontEnd.open(
                                                        opened,
                                                        () -> refusedBusy++,
                                                        () -> isIdentified = true)));
        BufferMeter.install(BufferBudget.OF_PROCESS, channel, ClientHandler.CONNECTION_LOG, 0);
        // The channel was open before it had the handler, unlike one on the network.
        channel.pipeline().fireChannelActive();
    }

    static TestClient greeted(FrontEnd frontEnd) {
        TestClient client = new TestClient(frontEnd);
        client.ask(new Request.Hello(1, 6));
        return client;
    }

    /** Whether the node has exempted this connection from eviction. */
    boolean isIdentified() {
        return isIdentified;
    }

    Response ask(Request request) {
        return ask(ProtocolLimits.DEFAULT_GROUP, request);
    }

    Response ask(int group, Request request) {
        return ask(new RequestFrame(group, ++lastCall, request)).response();
    }

    /** Asks also for the members, as a client does that knows those of this version. */
    ResponseFrame ask(Request request, long knownMembers) {
        return ask(
                new RequestFrame(
                        ProtocolLimits.DEFAULT_GROUP, ++lastCall, request, knownMembers, 0));
    }

    private ResponseFrame ask(RequestFrame frame) {
        send(frame);
        List<ResponseFrame> pushes = new ArrayList<>();
        ResponseFrame next = received.poll();
        while (next != null && next.isPush()) {
            pushes.add(next);
            next = received.poll();
        }
        received.addAll(pushes);
        if (next == null) {
            throw new AssertionError("no answer to " + frame);
        }
        if (next.callId() != frame.callId()) {
            throw new AssertionError("answer to call " + next.callId() + ", not to " + frame);
        }
        return next;
    }

    void send(int group, long call, Request request) {
        send(new RequestFrame(group, call, request));
    }

    private void send(RequestFrame frame) {
        ByteBuf bytes = Unpooled.buffer();
        FramePipeline.writeFrame(frame, bytes);
        sendBytes(bytes);
    }

    void sendBytes(ByteBuf bytes) {
        channel.writeInbound(bytes);
        read();
    }

    /** Takes the oldest push, or null. */
    Response push() {
        read();
        ResponseFrame next = received.poll();
        return next == null ? null : next.response();
    }

    /** Advances the clock of the connection. */
    void advance(Duration time) {
        channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        channel.runScheduledPendingTasks();
    }

    /** Whether the node has a timer for the connection. */
    boolean hasTimer() {
        return channel.hasPendingTasks() || channel.runScheduledPendingTasks() >= 0;
    }

    /** Returns how many requests the node has counted as refused with BUSY. */
    int refusedBusy() {
        return refusedBusy;
    }

    boolean isOpen() {
        channel.runPendingTasks();
        return channel.isOpen();
    }

    void close() {
        channel.close();
        channel.runPendingTasks();
    }

    private void read() {
        frontEnd.flush();
        channel.runPendingTasks();
        for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
            while (out.isReadable()) {
                ResponseFrame frame = MessageCodec.decodeResponse(out.readSlice(out.readInt()));
                if (frame.response() instanceof Response.ClusterIdentity
                        || frame.response() instanceof Response.Route) {
                    announcements.add(frame.response());
                } else {
                    received.add(frame);
                }
            }
            out.release();
        }
    }

    /** Returns the node's end. */
    ClientConnection served() {
        return served;
    }
}
