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
 * Passes entries from the apply thread to the history thread. The queue never blocks. When full, it
 * drops entries, which the {@link Recorder} detects as a gap in their positions.
 */
final class EntryQueue implements HoldObserver {
    static final long CAPACITY_BYTES = 16 << 20;

    // Estimated heap sizes, excluding text.
    private static final int ENTRY_BYTES = 256;
    private static final int HOLD_BYTES = 320;
    private static final int NAME_BYTES = 72;

    private final Queue<AppliedEntry> entries = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong droppedEntries;
    private final long capacityBytes;
    private final Runnable wakeReader;

    private AppliedEntry currentEntry = new AppliedEntry();
    private long term;

    /**
     * Creates an empty queue.
     *
     * @param wakeReader run when the queue is more than a quarter full
     * @param droppedEntries counts the entries that were dropped in whole or in part
     */
    EntryQueue(long capacityBytes, Runnable wakeReader, AtomicLong droppedEntries) {
        this.capacityBytes = capacityBytes;
        this.wakeReader = wakeReader;
        this.droppedEntries = droppedEntries;
    }

    /** Sets the term of the entries that are applied from now on. */
    void termBegan(long newTerm) {
        term = newTerm;
    }

    @Override
    public void granted(LockName name) {
        addIfRoom(name, currentEntry.grantedLocks);
    }

    @Override
    public void failed(LockName name) {
        addIfRoom(name, currentEntry.failedTries);
    }

    /**
     * Records a name for the statistics, unless the queue is half full. The other half is reserved
     * for ended holds.
     */
    private void addIfRoom(LockName name, List<LockName> names) {
        if (tryReserve(NAME_BYTES + 2L * name.value().length(), capacityBytes / 2)) {
            names.add(name);
        }
    }

    @Override
    public void ended(HoldRecord hold) {
        if (tryReserve(HOLD_BYTES + 2L * hold.textLength(), capacityBytes - ENTRY_BYTES)) {
            currentEntry.endedHolds.add(hold);
        } else {
            currentEntry.isTruncated = true;
        }
    }

    @Override
    public void clockAnnounced(Command.AnnounceClock clock) {
        currentEntry.announcement = clock;
    }

    @Override
    public void entryApplied(long previousPosition, long position, long clockMillis) {
        AppliedEntry entry = currentEntry;
        boolean fits = tryReserve(ENTRY_BYTES, capacityBytes);
        currentEntry = new AppliedEntry();
        if (!fits || entry.isTruncated) {
            droppedEntries.incrementAndGet();
        }
        if (fits) {
            entry.previousPosition = previousPosition;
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

    private boolean tryReserve(long bytes, long limitBytes) {
        boolean fits = queuedBytes.get() + currentEntry.bytes + bytes <= limitBytes;
        currentEntry.bytes += fits ? bytes : 0;
        return fits;
    }

    /**
     * Removes and returns the oldest entry, or null if there is none. Called by the history thread.
     */
    @Nullable AppliedEntry poll() {
        AppliedEntry entry = entries.poll();
        if (entry != null) {
            queuedBytes.addAndGet(-entry.bytes);
        }
        return entry;
    }
}
