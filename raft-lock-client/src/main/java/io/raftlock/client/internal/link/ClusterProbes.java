package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.connection.ClusterGate;
import io.raftlock.connection.Conversation;
import io.raftlock.connection.Handshake;
import io.raftlock.connection.IdentifiedNode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.protocol.ResponseFrame;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/**
 * Opens the short-lived, anonymous connections with which a {@link ClusterGate} identifies nodes.
 * Owned by the loop.
 */
record ClusterProbes(Loop loop, Transport transport, Endpoints endpoints)
        implements ClusterGate.Network<Address> {
    private static final Request.Hello HELLO =
            new Request.Hello(ProtocolLimits.VERSION, ProtocolLimits.NEWEST_VERSION);

    @Override
    public Runnable schedule(Runnable task, long delayNanos) {
        return loop.schedule(task, delayNanos)::cancel;
    }

    @Override
    public List<Address> knownAddresses() {
        return endpoints.addresses();
    }

    @Override
    public boolean isConfigured(Address address) {
        return endpoints.isConfigured(address);
    }

    @Override
    public Runnable probe(Address address, boolean mayReuse, ClusterGate.ProbeListener listener) {
        return new Probe(transport, address, listener).socket::close;
    }

    private static final class Probe implements Transport.Listener, Handshake.Owner {
        private final Handshake handshake = new Handshake(HELLO, this);
        private final Conversation<Consumer<Response>> conversation = new Conversation<>(HELLO);
        private final ClusterGate.ProbeListener listener;
        private final Transport.Connection socket;

        Probe(Transport transport, Address address, ClusterGate.ProbeListener listener) {
            this.listener = listener;
            socket = transport.connect(address, this);
        }

        @Override
        public void resolved(int hostCount) {
            listener.resolved(hostCount);
        }

        @Override
        public void connected() {
            handshake.connected();
        }

        @Override
        public void send(Request request, Consumer<Response> handler) {
            socket.send(
                    new RequestFrame(
                            ProtocolLimits.DEFAULT_GROUP, conversation.begin(handler), request));
        }

        @Override
        public void received(ResponseFrame frame) {
            Consumer<Response> handler = conversation.end(frame);
            if (handler != null) {
                handler.accept(frame.response());
            } else if (frame.response() instanceof ClusterIdentity identity) {
                handshake.pushed(identity);
            }
        }

        @Override
        public void reconnect() {
            throw new IllegalStateException("a probe has no credentials to reconnect with");
        }

        @Override
        public void identified(IdentifiedNode node) {
            end(node);
        }

        @Override
        public void finished(Response refusal) {
            end(null);
        }

        @Override
        public void failed(String reason) {
            end(null);
        }

        @Override
        public void closed(String reason) {
            end(null);
        }

        private void end(@Nullable IdentifiedNode node) {
            socket.close();
            listener.ended(node);
        }
    }
}
