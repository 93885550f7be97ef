package io.raftlock.server.wire;

import io.netty.channel.Channel;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

import java.util.function.LongSupplier;

/**
 * Decides how much an event loop reads from a connection before it turns to the next. Turns are
 * long, because the requests of a turn share a log entry. Once a round has taken too long, they are
 * short, so that a crowd delays a keep-alive by little.
 */
final class FairReads extends DefaultMaxMessagesRecvByteBufAllocator {
    /** A decoder keeps the rest of the last read, uncounted, so reads are small. */
    private static final int READ_BYTES = 2 << 10;

    private static final int READS_PER_TURN = 8;
    private static final int SHORT_TURN_BYTES = 256;
    private static final long LONG_ROUND_NANOS = 50_000_000;

    private static final ThreadLocal<Long> ROUND_START = new ThreadLocal<>();

    private final Channel channel;
    private final LongSupplier clock;

    FairReads(Channel channel, LongSupplier clock) {
        super(READS_PER_TURN);
        this.channel = channel;
        this.clock = clock;
    }

    private boolean isLate() {
        long now = clock.getAsLong();
        if (ROUND_START.get() == null) {
            ROUND_START.set(now);
            // The loop runs its tasks between rounds.
            channel.eventLoop().execute(() -> ROUND_START.set(null));
        }
        return now - ROUND_START.get() > LONG_ROUND_NANOS;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return isLate() ? SHORT_TURN_BYTES : READ_BYTES;
            }

            @Override
            public boolean continueReading(UncheckedBooleanSupplier hasMore) {
                return super.continueReading(hasMore) && !isLate();
            }
        };
    }
}
