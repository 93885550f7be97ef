package io.raftlock.client.internal.link;

import io.raftlock.connection.Conversation;
import io.raftlock.connection.Handshake;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * A connection to one node that follows no leader and repeats nothing, for asking that node about
 * itself. Owned by the loop.
 */
public abstract class PlainConnection implements Transport.Listener, Handshake.Owner {
    protected final Handshake handshake;
    protected final Transport.Connection socket;

    private final Conversation<Consumer<Response>> conversation = new Conversation<>();

    /** Starts to connect. */
    protected PlainConnection(Transport transport, HostPort address, @Nullable Login login) {
        handshake = new Handshake(login, this);
        socket = transport.connect(address, this);
    }

    /** Called with a message that answers no request. */
    protected void pushed(Response push) {}

    @Override
    public final void connected() {
        handshake.connected();
    }

    @Override
    public final void send(Request request, Consumer<Response> handler) {
        socket.send(
                new RequestFrame(
                        ProtocolLimits.DEFAULT_GROUP, conversation.begin(handler), request));
    }

    @Override
    public final void received(ResponseFrame frame) {
        Consumer<Response> handler = conversation.end(frame);
        if (handler != null) {
            handler.accept(frame.response());
        } else if (frame.response() instanceof Response.ClusterIdentity identity) {
            handshake.pushed(identity);
        } else {
            pushed(frame.response());
        }
    }
}
