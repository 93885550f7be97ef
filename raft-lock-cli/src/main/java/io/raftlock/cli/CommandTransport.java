package io.raftlock.cli;

import io.raftlock.cli.NoAnswerException.Kind;
import io.raftlock.client.internal.link.NettyLoop;
import io.raftlock.client.internal.link.NettyTransport;
import io.raftlock.client.internal.link.PlainConnection;
import io.raftlock.client.internal.link.Transport;
import io.raftlock.connection.ClusterPin;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.tls.Reloaded;
import io.raftlock.tls.TlsClient;
import io.raftlock.tls.TlsFailure;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The client's transport for a command. It falls back to plaintext where TLS is optional, and
 * remembers what each address has last done, so that a command can name the cause of a failure.
 * Owned by the loop.
 */
final class CommandTransport implements Transport {
    private final NettyTransport preferred;
    private final @Nullable NettyTransport fallback;
    private final ClusterPin pin;

    /** The outcome of the last attempt at each address: empty if the node has greeted. */
    private final Map<HostPort, Optional<NoAnswerException>> failures = new HashMap<>();

    private int wrongNodesInARow;

    /** The leader that a node has last named without offering a way to it, or empty. */
    String unrelayedLeader = "";

    CommandTransport(NettyLoop loop, NodeCalls.Settings settings, ClusterPin pin) {
        this.pin = pin;
        TlsClient tls = settings.tls();
        preferred =
                new NettyTransport(
                        loop,
                        "lookup",
                        tls == null ? null : Reloaded.of(List.of(), List.of(), () -> tls));
        fallback = settings.isTlsOptional() ? new NettyTransport(loop, "lookup", null) : null;
    }

    @Override
    public Connection connect(HostPort address, Listener listener) {
        return new Socket(address, listener);
    }

    /** Returns why the last attempt at the address has failed, if it has. */
    Optional<NoAnswerException> failureAt(HostPort address) {
        return failures.getOrDefault(address, Optional.empty());
    }

    boolean hasAnswered(HostPort address) {
        return failures.containsKey(address) && failureAt(address).isEmpty();
    }

    /** Counts the connections to foreign nodes, or to rejected certificates, since any other. */
    int wrongNodesInARow() {
        return wrongNodesInARow;
    }

    private final class Socket implements Connection, Listener {
        private final HostPort address;
        private final Listener listener;
        private Connection socket;
        private boolean mayFallBack = true;
        private boolean isGreeted;
        private Response.ClusterIdentity cluster = Response.ClusterIdentity.UNKNOWN;

        Socket(HostPort address, Listener listener) {
            this.address = address;
            this.listener = listener;
            socket = preferred.connect(address, this);
        }

        @Override
        public void send(RequestFrame frame) {
            socket.send(frame);
        }

        @Override
        public void close() {
            socket.close();
            // The link has rejected the node. A probe closes before the cluster is chosen.
            if (!(listener instanceof PlainConnection)
                    && !cluster.id().isEmpty()
                    && !pin.isSetTo(cluster)) {
                record(
                        new NoAnswerException(
                                Kind.WRONG_CLUSTER,
                                pin.mismatch(cluster).orElse("is one of several clusters")));
            }
        }

        @Override
        public void resolved(int hostCount) {
            listener.resolved(hostCount);
        }

        @Override
        public void connected() {
            mayFallBack = false;
            listener.connected();
        }

        @Override
        public void received(ResponseFrame frame) {
            if (frame.response() instanceof Response.ClusterIdentity identity) {
                cluster = identity;
            } else if (frame.response() instanceof Response.Route route) {
                unrelayedLeader = route.leads() || route.relays() ? "" : route.leaderAddress();
            } else if (!isGreeted && !frame.isPush()) {
                isGreeted = true;
                failures.put(address, Optional.empty());
                if (!(frame.response() instanceof Response.Welcome)) {
                    record(NoAnswerException.ofGreeting(frame.response()));
                }
            } else if (pin.isSetTo(cluster)) {
                wrongNodesInARow = 0;
            }
            listener.received(frame);
        }

        @Override
        public void closed(String reason) {
            IOException failure = new IOException(reason, socket.failure());
            if (fallback != null && mayFallBack && TlsFailure.isClosed(failure)) {
                // A node without TLS closes the connection during the handshake.
                mayFallBack = false;
                socket = fallback.connect(address, this);
            } else {
                NoAnswerException noAnswer = NoAnswerException.of(failure);
                record(noAnswer);
                listener.closed(noAnswer.reason());
            }
        }

        private void record(NoAnswerException failure) {
            failures.put(address, Optional.of(failure));
            boolean isWrongNode =
                    failure.kind() == Kind.WRONG_CLUSTER || failure.kind().isRejectedCertificate();
            wrongNodesInARow = isWrongNode ? wrongNodesInARow + 1 : 0;
        }
    }
}
