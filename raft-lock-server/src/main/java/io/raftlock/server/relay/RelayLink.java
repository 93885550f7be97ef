package io.raftlock.server.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftlock.connection.RequestWindow;
import io.raftlock.protocol.ProtocolException;
import io.raftlock.server.wire.BufferBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One end of a wire that carries many streams of frames. Any thread may write; the state of the
 * sending side is guarded by this object. Receivers are called on the wire's thread, without that
 * lock.
 *
 * <p>Streams take turns in small chunks, and each has a window of bytes that it may have in flight.
 * A busy stream therefore delays the others by little. A crowd of them does too: its turns are
 * shorter, and the link has a window of its own. Both ends always read, so a slow client cannot
 * block the link.
 *
 * <p>A batch consists of messages, each with a type (1 byte), a stream or term (8) and a size (4).
 * OPEN and DATA are followed by that many bytes.
 */
public final class RelayLink implements RelayWire.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(RelayLink.class);

    private static final int OPEN = 1;
    private static final int DATA = 2;
    private static final int CREDIT = 3;
    private static final int CLOSE = 4;
    private static final int PING = 5;
    private static final int LEADS = 6;

    /**
     * A stream's share of one turn, and its window for requests until it is {@link Stream#trust}ed.
     */
    static final int CHUNK_BYTES = 4 << 10;

    /** The first window for responses, and the size of a batch. */
    static final int WINDOW_BYTES = 64 << 10;

    /** Both ends widen a stream's first window to what a sender has in flight at least. */
    static final int FULL_WINDOW_BYTES = RequestWindow.CLIENT_BYTES;

    /** The turn of a stream in a crowd, whose round would otherwise exceed one batch. */
    static final int SHORT_CHUNK_BYTES = 256;

    /**
     * The link's window, in batches. A ping follows each batch's worth of bytes, and its answer
     * shows that the other end has handled them. Sockets alone would hold megabytes, which nothing
     * can overtake.
     */
    static final int MAX_UNANSWERED_PINGS = 8;

    static final long PING_INTERVAL_MILLIS = 500;
    static final int MAX_SILENT_INTERVALS = 4;

    private final RelayWire wire;
    private final BufferBudget budget;
    private final Owner owner;
    private final boolean isDialer;
    private final Map<Long, Stream> streams = new LinkedHashMap<>();
    private final Queue<Stream> turns = new ArrayDeque<>();
    private final ByteBuf batch = Unpooled.buffer();
    private long lastStreamId;
    private int bytesSincePing;
    private int unansweredPings;

    private long leadingTerm;
    private boolean isClosed;

    // Owned by the wire's thread.
    private final Set<Receiver> receivers = new LinkedHashSet<>();
    private int silentIntervals;

    /** Receives the events of a link. */
    public interface Owner {
        /** Returns the receiver of a stream that the other end has opened, or null to refuse it. */
        default @Nullable Receiver opened(Stream stream, ByteBuf header) {
            return null;
        }

        /** Reports the term in which the other end leads, or 0 if it does not. */
        default void leads(long term) {}

        /** Called before the streams are told. */
        void closed();
    }

    /** Receives the frames of one stream. */
    public interface Receiver {
        /** Handles a frame, which is valid only during the call. An exception closes the stream. */
        void received(ByteBuf frame);

        /** Called when no more frames are available for now. */
        default void allRead() {}

        /** Called once, when either end has closed the stream. */
        void closed();
    }

    /**
     * Creates one end, which starts to watch the wire with {@link #start}.
     *
     * @param isDialer whether this end opens the streams
     */
    public RelayLink(RelayWire wire, BufferBudget budget, boolean isDialer, Owner owner) {
        this.budget = budget;
        this.wire = wire;
        this.isDialer = isDialer;
        this.owner = owner;
    }

    /** Must be called on the wire's thread. */
    public void start() {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            if (isDialer) {
                ping();
                flush();
            }
        }
        // Intervals are counted rather than timed, so a pause of this process is only one of them.
        if (silentIntervals++ == MAX_SILENT_INTERVALS) {
            wire.close();
        } else {
            wire.schedule(this::start, PING_INTERVAL_MILLIS);
        }
    }

    /** Tells the other end in which term this node leads, or 0 if it does not. */
    public synchronized void announce(long term) {
        leadingTerm = term;
        // The other end drops the answers of a term once it hears of its end.
        flush();
        writeHeader(LEADS, term, 0);
        flush();
    }

    /** Opens a stream with the next flush, or returns null if the link is closed. */
    public @Nullable Stream open(byte[] header, Receiver receiver) {
        Stream stream;
        synchronized (this) {
            if (isClosed) {
                return null;
            }
            stream = new Stream(++lastStreamId, CHUNK_BYTES, WINDOW_BYTES);
            stream.receiver = receiver;
            streams.put(stream.id, stream);
            stream.unsentHeader = header;
            stream.share.add(header.length);
            stream.lineUp();
        }
        budget.enforce();
        return stream;
    }

    /** Sends what the windows and the wire allow. The rest follows when they allow more. */
    public synchronized void flush() {
        while (!turns.isEmpty() && unansweredPings < MAX_UNANSWERED_PINGS && wire.isWritable()) {
            while (!turns.isEmpty() && batch.readableBytes() < WINDOW_BYTES) {
                turns.remove().takeTurn();
            }
            sendBatch();
        }
        sendBatch();
    }

    private void writeHeader(int type, long value, int size) {
        batch.writeByte(type).writeLong(value).writeInt(size);
    }

    private void ping() {
        writeHeader(PING, 0, 0);
        bytesSincePing = 0;
        unansweredPings++;
    }

    private void sendBatch() {
        bytesSincePing += batch.readableBytes();
        if (bytesSincePing >= WINDOW_BYTES) {
            ping();
        }
        if (batch.isReadable() && !isClosed) {
            wire.send(ByteBufUtil.getBytes(batch));
        }
        batch.clear();
    }

    @Override
    public void writable() {
        flush();
    }

    @Override
    public void received(byte[] bytes) {
        silentIntervals = 0;
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        try {
            while (in.isReadable()) {
                handle(in.readUnsignedByte(), in.readLong(), in.readInt(), in);
            }
        } finally {
            receivers.forEach(Receiver::allRead);
            receivers.clear();
        }
        flush();
    }

    private void handle(int type, long value, int size, ByteBuf in) {
        switch (type) {
            case OPEN -> accept(value, in.readSlice(size));
            case DATA -> {
                ByteBuf chunk = in.readSlice(size);
                withStream(value, stream -> stream.read(chunk));
            }
            case CREDIT -> withStream(value, stream -> stream.widen(size));
            case CLOSE -> withStream(value, Stream::closedByPeer);
            case PING -> answerPing();
            case LEADS -> {
                countAnswer();
                owner.leads(value);
            }
            default -> throw new ProtocolException("unknown relay message " + type);
        }
    }

    private synchronized void answerPing() {
        writeHeader(LEADS, leadingTerm, 0);
    }

    /** An announcement looks like an answer, and at worst lets one more batch pass. */
    private synchronized void countAnswer() {
        unansweredPings = Math.max(0, unansweredPings - 1);
    }

    private void withStream(long id, Consumer<Stream> action) {
        Stream stream;
        synchronized (this) {
            stream = streams.get(id);
        }
        if (stream != null) {
            action.accept(stream);
        }
    }

    private void accept(long id, ByteBuf header) {
        Stream stream = new Stream(id, WINDOW_BYTES, CHUNK_BYTES);
        synchronized (this) {
            if (isDialer || streams.putIfAbsent(id, stream) != null) {
                throw new ProtocolException("stream %s cannot be opened".formatted(id));
            }
        }
        Receiver receiver = owner.opened(stream, header);
        stream.receiver = receiver;
        if (receiver == null) {
            stream.close();
        }
    }

    @Override
    public void closed() {
        List<Stream> open;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(streams.values());
        }
        owner.closed();
        open.forEach(Stream::closedByPeer);
    }

    /** The frames of one client, in both directions. */
    public final class Stream {
        private final long id;

        /** Counts the unsent bytes, and whatever else the stream's user keeps for it. */
        public final BufferBudget.Share share = budget.newShare(this::abort);

        private byte @Nullable [] unsentHeader;
        private @Nullable ByteBuf unsent;
        private int sendWindow;
        private int receiveWindow;
        private boolean isInLine;
        private volatile boolean isClosing;

        // Owned by the wire's thread, once the stream is open.
        private @Nullable Receiver receiver;
        private final FrameJoiner joiner = new FrameJoiner();
        private int uncreditedBytes;

        private Stream(long id, int sendWindow, int receiveWindow) {
            this.id = id;
            this.sendWindow = sendWindow;
            this.receiveWindow = receiveWindow;
        }

        /**
         * Queues a frame for the next flush, unless the stream is closed.
         *
         * @param encoder appends the frame with its length prefix, or throws and appends nothing
         */
        public void write(Consumer<ByteBuf> encoder) {
            synchronized (RelayLink.this) {
                if (isClosing) {
                    return;
                }
                ByteBuf queue = unsent == null ? Unpooled.buffer() : unsent;
                int start = queue.writerIndex();
                encoder.accept(queue);
                unsent = queue;
                share.add(queue.writerIndex() - start);
                lineUp();
            }
            budget.enforce();
        }

        /** Gives the other end the full window. The leader waits until the client authenticates. */
        public void trust() {
            synchronized (RelayLink.this) {
                if (receiveWindow < FULL_WINDOW_BYTES) {
                    writeHeader(CREDIT, id, FULL_WINDOW_BYTES - receiveWindow);
                    receiveWindow = FULL_WINDOW_BYTES;
                }
            }
        }

        /** Closes the stream after the frames that are queued. The receiver is told later. */
        public void close() {
            synchronized (RelayLink.this) {
                isClosing = true;
                lineUp();
            }
            wire.schedule(
                    () -> {
                        endReceiver();
                        flush();
                    },
                    0);
        }

        /** Like {@link #close}, but drops the frames that are queued. */
        public void abort() {
            synchronized (RelayLink.this) {
                if (unsentHeader != null) {
                    // The other end need never hear of it.
                    streams.remove(id);
                }
                dropUnsent();
                close();
            }
        }

        private void dropUnsent() {
            share.close();
            unsentHeader = null;
            unsent = null;
        }

        private void lineUp() {
            if (!isInLine
                    && (unsentHeader != null || (unsent == null ? isClosing : sendWindow > 0))) {
                isInLine = true;
                turns.add(this);
            }
        }

        private void takeTurn() {
            isInLine = false;
            byte[] header = unsentHeader;
            if (header != null) {
                writeHeader(OPEN, id, header.length);
                batch.writeBytes(header);
                share.advance(header.length);
                unsentHeader = null;
                trust();
            }
            ByteBuf queue = unsent;
            if (queue == null) {
                if (isClosing && streams.remove(id, this)) {
                    share.close();
                    writeHeader(CLOSE, id, 0);
                }
                return;
            }
            int turnBytes =
                    Math.clamp(WINDOW_BYTES / (turns.size() + 1), SHORT_CHUNK_BYTES, CHUNK_BYTES);
            int size = Math.min(queue.readableBytes(), Math.min(turnBytes, sendWindow));
            writeHeader(DATA, id, size);
            batch.writeBytes(queue, size);
            sendWindow -= size;
            share.advance(size);
            unsent = queue.isReadable() ? queue.discardSomeReadBytes() : null;
            lineUp();
        }

        private void widen(int bytes) {
            synchronized (RelayLink.this) {
                sendWindow += bytes;
                lineUp();
            }
        }

        private void read(ByteBuf chunk) {
            synchronized (RelayLink.this) {
                uncreditedBytes += chunk.readableBytes();
                if (uncreditedBytes >= receiveWindow / 2) {
                    writeHeader(CREDIT, id, uncreditedBytes);
                    uncreditedBytes = 0;
                }
            }
            Receiver current = receiver;
            if (current == null || isClosing) {
                return;
            }
            receivers.add(current);
            try {
                joiner.add(
                        chunk,
                        frame -> {
                            if (!isClosing) {
                                current.received(frame);
                            }
                        });
            } catch (RuntimeException failure) {
                // One client's frame must not cost the others their link.
                LOG.warn("closed a relayed connection: {}", failure.toString());
                close();
            }
        }

        private void closedByPeer() {
            synchronized (RelayLink.this) {
                isClosing = true;
                streams.remove(id);
                dropUnsent();
            }
            endReceiver();
        }

        private void endReceiver() {
            Receiver last = receiver;
            receiver = null;
            if (last != null) {
                last.closed();
            }
        }
    }
}
