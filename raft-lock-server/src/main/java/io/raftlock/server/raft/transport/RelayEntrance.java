package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RaftError;
import com.google.protobuf.BytesValue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.raftlock.server.tls.PeerCertificate;
import io.raftlock.server.wire.SocketWriter;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Turns a connection to the Raft port into a relay link, if its first request after the
 * introduction asks for that. The caller then vouches for its clients' identities, so it must be a
 * member of this cluster for as long as the link lasts. Owned by the event loop.
 */
final class RelayEntrance extends ChannelInboundHandlerAdapter {
    private static final long RECHECK_MILLIS = 500;

    private final SocketWriter writer;
    private final Supplier<@Nullable RelayNetwork> network;
    private String introduction = "";

    /**
     * Creates the handler for an accepted connection.
     *
     * @param network returns null while this node serves no relays
     */
    RelayEntrance(SocketWriter writer, Supplier<@Nullable RelayNetwork> network) {
        this.writer = writer;
        this.network = network;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        Frame frame = (Frame) message;
        if (frame.body() instanceof BytesValue sender) {
            admit(ctx, frame.callId(), sender.getValue().toStringUtf8());
            return;
        }
        ctx.fireChannelRead(frame);
        if (frame.type() == RaftMessage.FORMAT_REQUEST) {
            introduction = IntroductionText.decode(frame.body());
        } else {
            ctx.pipeline().remove(this);
        }
    }

    private void admit(ChannelHandlerContext ctx, long callId, String sender) {
        Channel channel = ctx.channel();
        RelayNetwork relays = network.get();
        if (relays == null) {
            refuse(channel, callId, "this node does not serve relays yet");
            return;
        }
        Optional<String> objection =
                PeerCertificate.objectionToHost(channel, InboundConnection.hostOf(sender))
                        .or(() -> relays.objectionTo(sender, introduction));
        if (objection.isPresent()) {
            refuse(channel, callId, objection.get());
            return;
        }
        RelayConnection wire = new RelayConnection(channel, writer, RaftMessage.RELAY_RESPONSE);
        ctx.pipeline().replace(this, null, wire);
        wire.send(new byte[0]);
        wire.serve(relays.host()::accepted);
        Future<?> recheck =
                ctx.executor()
                        .scheduleWithFixedDelay(
                                () ->
                                        relays.objectionTo(sender, introduction)
                                                .ifPresent(why -> wire.close()),
                                RECHECK_MILLIS,
                                RECHECK_MILLIS,
                                TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> recheck.cancel(false));
    }

    private void refuse(Channel channel, long callId, String reason) {
        Frame refusal = Frame.of(callId, InboundConnection.error(RaftError.EACCES, reason));
        writer.send(refusal.encode(channel.alloc()), () -> {});
    }
}
