package io.raftlock.server.wire;

import io.netty.util.internal.PlatformDependent;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the bytes that wait in the buffers of all client connections and relay streams together.
 * When it is spent, the client that has gone longest without progress is dropped. The links between
 * nodes have no share, so they are never dropped. For use by any thread.
 */
public final class BufferBudget {

    /** The rest of the memory is for the state, the log and the links between nodes. */
    public static final BufferBudget OF_PROCESS =
            new BufferBudget(
                    Math.min(Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory())
                            / 8);

    /** Shares count in whole units, so ordinary calls rarely contend for the budget. */
    private static final int UNIT_BYTES = 1 << 10;

    /** A keep-alive's answer waits behind at most this much, and one more answer to a query. */
    private static final int MAX_BACKLOG_BYTES = 256 << 10;

    private final long limitBytes;

    /** The counted shares, by the time of their last progress. Guarded by this object. */
    private final Set<Share> holders = new LinkedHashSet<>();

    private volatile long totalBytes;

    public BufferBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    public long limitBytes() {
        return limitBytes;
    }

    /**
     * Returns the share of a new client.
     *
     * @param drop disconnects the client and frees its buffers. It may run on any thread
     */
    public Share newShare(Runnable drop) {
        return new Share(drop);
    }

    /** Drops clients until the rest fit. The caller must not hold the lock of a relay link. */
    public void enforce() {
        while (totalBytes > limitBytes) {
            Share victim = chooseVictim();
            if (victim != null && victim.close()) {
                victim.drop.run();
            }
        }
    }

    /** Passes over small shares: dropping them frees little, and they may only await their turn. */
    private synchronized @Nullable Share chooseVictim() {
        for (Share share : holders) {
            if (totalBytes > limitBytes && 2 * share.countedBytes >= totalBytes / holders.size()) {
                return share;
            }
        }
        return null;
    }

    private synchronized void count(Share share, long bytes, boolean isProgress) {
        totalBytes = totalBytes + bytes - share.countedBytes;
        share.countedBytes = bytes;
        if (isProgress || bytes == 0) {
            holders.remove(share);
        }
        if (bytes > 0) {
            holders.add(share);
        }
    }

    /** The bytes of one client. Guarded by this object, which is locked before the budget. */
    public final class Share {
        private final Runnable drop;
        private long bytes;
        private long countedBytes;
        private boolean isClosed;

        private Share(Runnable drop) {
            this.drop = drop;
        }

        /** Counts bytes, or takes them back if negative. {@link #enforce} must follow. */
        public void add(long more) {
            change(more, /* isProgress= */ false);
        }

        /** Frees bytes that the client has read. */
        public void advance(long fewer) {
            change(-fewer, /* isProgress= */ true);
        }

        private synchronized void change(long difference, boolean isProgress) {
            bytes += difference;
            long counted = isClosed ? 0 : bytes / UNIT_BYTES * UNIT_BYTES;
            if (counted != countedBytes) {
                count(this, counted, isProgress);
            }
        }

        /**
         * Whether the client should read before it gets more. Once half the budget is spent, that
         * holds for any counted share, so that a crowd cannot keep the node computing answers.
         */
        public synchronized boolean isBacklogged() {
            return isClosed || countedBytes > (totalBytes > limitBytes / 2 ? 0 : MAX_BACKLOG_BYTES);
        }

        /** Stops counting for good. Returns false if that has already happened. */
        public synchronized boolean close() {
            boolean wasOpen = !isClosed;
            isClosed = true;
            add(0);
            return wasOpen;
        }
    }
}
