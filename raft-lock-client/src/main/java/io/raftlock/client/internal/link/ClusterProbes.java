package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.connection.ClusterGate;
import io.raftlock.connection.IdentifiedNode;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Opens the short-lived, anonymous connections with which a {@link ClusterGate} identifies nodes.
 * Owned by the loop.
 */
record ClusterProbes(Loop loop, Transport transport, Endpoints endpoints)
        implements ClusterGate.Network {
    @Override
    public Runnable schedule(Runnable task, long delayNanos) {
        return loop.schedule(task, delayNanos)::cancel;
    }

    @Override
    public List<HostPort> knownAddresses() {
        return endpoints.addresses();
    }

    @Override
    public boolean isConfigured(HostPort address) {
        return endpoints.isConfigured(address);
    }

    @Override
    public Runnable probe(HostPort address, ClusterGate.ProbeListener listener) {
        return new Probe(transport, address, listener).socket::close;
    }

    private static final class Probe extends PlainConnection {
        private final ClusterGate.ProbeListener listener;

        Probe(Transport transport, HostPort address, ClusterGate.ProbeListener listener) {
            super(transport, address, null);
            this.listener = listener;
        }

        @Override
        public void resolved(int hostCount) {
            listener.resolved(hostCount);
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
