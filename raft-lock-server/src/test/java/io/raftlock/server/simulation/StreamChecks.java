package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads along at the leader's end of a relay wire, so that each stream gets the {@link
 * ConnectionChecks} of a direct connection. Also checks that no stream outlives its term.
 */
final class StreamChecks {
    // The message types of RelayLink.
    private static final int OPEN = 1;
    private static final int DATA = 2;
    private static final int CLOSE = 4;

    private final World world;
    private final SimNode node;
    private final Map<Long, Stream> streams = new HashMap<>();

    StreamChecks(World world, SimNode node) {
        this.world = world;
        this.node = node;
    }

    void arrived(byte[] batch) {
        read(batch, /* isIncoming= */ true);
    }

    void written(byte[] batch) {
        read(batch, /* isIncoming= */ false);
    }

    private void read(byte[] batch, boolean isIncoming) {
        ByteBuf in = Unpooled.wrappedBuffer(batch);
        while (in.isReadable()) {
            int type = in.readUnsignedByte();
            long id = in.readLong();
            int size = in.readInt();
            if (type == OPEN) {
                streams.put(id, new Stream(in.readSlice(size).readLong()));
            } else if (type == DATA) {
                ByteBuf chunk = in.readSlice(size);
                Stream stream = streams.get(id);
                if (stream != null) {
                    stream.read(chunk, isIncoming);
                }
            } else if (type == CLOSE && !isIncoming) {
                streams.remove(id);
            }
        }
    }

    private final class Stream {
        private final long term;
        private final ConnectionChecks checks = new ConnectionChecks(world, node);
        private final ByteBuf requests = Unpooled.buffer();
        private final ByteBuf responses = Unpooled.buffer();
        private final Set<Long> callsInLaterTerms = new HashSet<>();

        Stream(long term) {
            this.term = term;
        }

        void read(ByteBuf chunk, boolean isIncoming) {
            if (isIncoming) {
                split(requests.writeBytes(chunk), f -> arrived(MessageCodec.decodeRequest(f)));
            } else {
                split(responses.writeBytes(chunk), f -> written(MessageCodec.decodeResponse(f)));
            }
        }

        private static void split(ByteBuf bytes, Consumer<ByteBuf> frames) {
            while (bytes.readableBytes() >= Integer.BYTES
                    && bytes.readableBytes() - Integer.BYTES >= bytes.getInt(bytes.readerIndex())) {
                frames.accept(bytes.readSlice(bytes.readInt()));
            }
            bytes.discardReadBytes();
        }

        private void arrived(RequestFrame frame) {
            world.timeline.trace(node.address, "is relayed", frame);
            if (node.leadership().term() > term) {
                callsInLaterTerms.add(frame.callId());
            }
            checks.arrived(frame);
        }

        private void written(ResponseFrame frame) {
            require(
                    !callsInLaterTerms.contains(frame.callId()),
                    "a stream of term %d is served in a later term: %s",
                    term,
                    frame);
            if (frame.response() instanceof Response.Granted) {
                world.count(frame.isPush() ? Feature.RELAYED_PUSH : Feature.RELAYED_GRANT);
            }
            checks.written(frame);
        }
    }
}
