package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.ResponseFrame;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The connections of one {@linkplain SupervisedLoop.Generation generation} of a client. A
 * generation lasts until an internal failure restarts the client; its connections then stop sending
 * and receiving. Owned by the loop.
 */
public final class SupervisedTransport implements Transport {
    private final Transport transport;
    private final SupervisedLoop.Generation generation;
    private final Set<SupervisedConnection> openConnections = new LinkedHashSet<>();

    public SupervisedTransport(Transport transport, SupervisedLoop.Generation generation) {
        this.transport = transport;
        this.generation = generation;
    }

    @Override
    public Connection connect(HostPort address, Listener listener) {
        SupervisedConnection connection = new SupervisedConnection(listener);
        if (!generation.hasFailed()) {
            openConnections.add(connection);
            connection.socket = transport.connect(address, connection);
        }
        return connection;
    }

    @Override
    public void reset() {
        for (SupervisedConnection connection : List.copyOf(openConnections)) {
            // Removed first: if abort() throws, the next restart attempt skips this connection.
            openConnections.remove(connection);
            if (connection.socket != null) {
                connection.socket.abort();
            }
        }
        transport.reset();
    }

    private final class SupervisedConnection implements Connection, Listener {
        private final Listener listener;
        private @Nullable Connection socket;

        SupervisedConnection(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void send(RequestFrame frame) {
            if (socket != null && !generation.hasFailed()) {
                socket.send(frame);
            }
        }

        @Override
        public void close() {
            if (openConnections.remove(this) && socket != null) {
                socket.close();
            }
        }

        @Override
        public boolean showsCertificate() {
            return socket != null && socket.showsCertificate();
        }

        @Override
        public void resolved(int hostCount) {
            generation.run(() -> listener.resolved(hostCount));
        }

        @Override
        public void connected() {
            generation.run(listener::connected);
        }

        @Override
        public void received(ResponseFrame frame) {
            generation.run(() -> listener.received(frame));
        }

        @Override
        public void closed(String reason) {
            generation.run(() -> listener.closed(reason));
        }

        @Override
        public void failed(Error cause) {
            generation.fail(cause);
        }
    }
}
