package io.raftlock.server.net;

import io.netty.buffer.ByteBuf;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.relay.RelayLink;
import io.raftlock.server.relay.RelayWire;
import io.raftlock.server.wire.BufferBudget;
import io.raftlock.server.wire.CoalescedTask;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The leader's end of one member's relay link. Each stream gets an ordinary {@link
 * ClientConnection}, whose event loop is the wire's thread. The sets of streams are guarded by this
 * object.
 */
final class RelayedClients implements RelayLink.Owner {

    private final RelayWire wire;
    private final RelayLink link;
    private final int maxStreams;
    private final BiFunction<ClientChannel, Runnable, ClientConnection> connections;
    private final Consumer<RelayedClients> onClosed;
    private final CoalescedTask flushOnLoop;
    private final Set<StreamChannel> channels = new LinkedHashSet<>();

    /** Oldest first. */
    private final SequencedSet<StreamChannel> unauthenticated = new LinkedHashSet<>();

    private volatile long leadingTerm;

    /**
     * Creates the end of a wire.
     *
     * @param connections serves a channel, and runs the action when its caller has authenticated
     */
    RelayedClients(
            RelayWire wire,
            BufferBudget budget,
            int maxStreams,
            BiFunction<ClientChannel, Runnable, ClientConnection> connections,
            Consumer<RelayedClients> onClosed) {
        this.wire = wire;
        this.maxStreams = maxStreams;
        this.connections = connections;
        this.onClosed = onClosed;
        link = new RelayLink(wire, budget, /* isDialer= */ false, this);
        flushOnLoop = new CoalescedTask(task -> wire.schedule(task, 0), link::flush);
    }

    RelayLink link() {
        return link;
    }

    /**
     * Announces the term in which this node leads, or 0. A stream ends with its term, so a paused
     * relay cannot hand old requests to a later leader.
     */
    synchronized void lead(long term) {
        if (term != leadingTerm) {
            leadingTerm = term;
            List.copyOf(channels).forEach(StreamChannel::close);
            link.announce(term);
        }
    }

    @Override
    public RelayLink.@Nullable Receiver opened(RelayLink.Stream stream, ByteBuf bytes) {
        StreamHeader header = StreamHeader.decode(bytes);
        StreamChannel channel = new StreamChannel(stream, header);
        // Without TLS, the member has not proved who it is, and cannot vouch for a certificate.
        boolean needsTls = header.isEncrypted() || !header.caller().certificateName().isEmpty();
        if ((needsTls && !wire.isEncrypted())
                || header.version() > ProtocolLimits.NEWEST_VERSION
                || !admit(channel)) {
            return null;
        }
        ClientConnection connection = connections.apply(channel, channel::trust);
        connection.greetRelayed(header);
        return new RelayLink.Receiver() {
            @Override
            public void received(ByteBuf frame) {
                connection.received(MessageCodec.decodeRequest(frame));
            }

            @Override
            public void allRead() {
                connection.allRead();
            }

            @Override
            public void closed() {
                forget(channel);
                connection.closed();
            }
        };
    }

    private synchronized boolean admit(StreamChannel channel) {
        if (channel.header.term() != leadingTerm) {
            return false;
        }
        if (channels.size() >= maxStreams) {
            if (unauthenticated.isEmpty()) {
                return false;
            }
            unauthenticated.getFirst().close();
        }
        channels.add(channel);
        unauthenticated.add(channel);
        return true;
    }

    private synchronized void forget(StreamChannel channel) {
        channels.remove(channel);
        unauthenticated.remove(channel);
    }

    @Override
    public void closed() {
        onClosed.accept(this);
    }

    private final class StreamChannel implements ClientChannel {
        private final RelayLink.Stream stream;
        private final StreamHeader header;

        StreamChannel(RelayLink.Stream stream, StreamHeader header) {
            this.stream = stream;
            this.header = header;
        }

        void trust() {
            synchronized (RelayedClients.this) {
                unauthenticated.remove(this);
            }
            stream.trust();
        }

        @Override
        public String address() {
            return header.caller().address();
        }

        @Override
        public String certificateName() {
            return header.caller().certificateName();
        }

        @Override
        public void add(ResponseFrame frame) {
            stream.write(out -> FramePipeline.writeFrame(frame, out));
        }

        @Override
        public void flush() {
            flushOnLoop.request();
        }

        @Override
        public void flushNow() {
            link.flush();
        }

        @Override
        public boolean isBacklogged() {
            return stream.share.isBacklogged();
        }

        @Override
        public Runnable schedule(Runnable task, long delayMillis) {
            return wire.schedule(task, delayMillis);
        }

        @Override
        public void close() {
            forget(this);
            stream.close();
        }
    }
}
