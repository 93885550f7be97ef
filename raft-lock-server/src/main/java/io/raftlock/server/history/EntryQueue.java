package io.raftlock.server.history;

import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.HoldObserver;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes entries from the apply thread to the history thread. When it is full it drops them, which
 * the {@link Recorder} notices by their positions. It never blocks.
 */
final class EntryQueue implements HoldObserver {
    static final long CAPACITY_BYTES = 16 << 20;

    private static final int ENTRY_BYTES = 256;
    private static final int HOLD_BYTES = 320;
    private static final int NAME_BYTES = 72;

    private final Queue<AppliedEntry> entries = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong dropped;
    private final long capacityBytes;
    private final Runnable wakeReader;

    private AppliedEntry current = new AppliedEntry();
    private long term;

    /**
     * @param wakeReader run when the queue begins to fill up
     * @param dropped counts the entries that were dropped in whole or in part
     */
    EntryQueue(long capacityBytes, Runnable wakeReader, AtomicLong dropped) {
        this.capacityBytes = capacityBytes;
        this.wakeReader = wakeReader;
        this.dropped = dropped;
    }

    /** The following entries were appended in this term. */
    void termBegan(long next) {
        term = next;
    }

    @Override
    public void granted(LockName name) {
        count(name, current.granted);
    }

    @Override
    public void failed(LockName name) {
        count(name, current.failed);
    }

    /** Statistics leave half of the queue to the holds. */
    private void count(LockName name, List<LockName> names) {
        if (reserve(NAME_BYTES + 2L * name.value().length(), capacityBytes / 2)) {
            names.add(name);
        }
    }

    @Override
    public void ended(HoldRecord hold) {
        if (reserve(HOLD_BYTES + 2L * hold.textLength(), capacityBytes - ENTRY_BYTES)) {
            current.ended.add(hold);
        } else {
            current.isTruncated = true;
        }
    }

    @Override
    public void clockAnnounced(Command.AnnounceClock clock) {
        current.announcement = clock;
    }

    @Override
    public void entryApplied(long previous, long position, long clockMillis) {
        AppliedEntry entry = current;
        boolean fits = reserve(ENTRY_BYTES, capacityBytes);
        current = new AppliedEntry();
        if (!fits || entry.isTruncated) {
            dropped.incrementAndGet();
        }
        if (fits) {
            entry.previous = previous;
            entry.position = position;
            entry.term = term;
            entry.clockMillis = clockMillis;
            long bytes = queuedBytes.addAndGet(entry.bytes);
            entries.add(entry);
            if (bytes > capacityBytes / 4) {
                wakeReader.run();
            }
        }
    }

    private boolean reserve(long bytes, long limitBytes) {
        boolean fits = queuedBytes.get() + current.bytes + bytes <= limitBytes;
        current.bytes += fits ? bytes : 0;
        return fits;
    }

    /** For the history thread. */
    @Nullable AppliedEntry poll() {
        AppliedEntry entry = entries.poll();
        if (entry != null) {
            queuedBytes.addAndGet(-entry.bytes);
        }
        return entry;
    }
}
