package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HistoryGap.Kind;
import io.raftlock.protocol.HoldRecord;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Writes applied entries to an open store, and keeps the store within its limits. The recorder must
 * be closed after any failure. Owned by the history thread.
 *
 * <p>An entry at or below the recorder's position is a replay, and is skipped. Each entry also
 * carries its predecessor's position. If the predecessor is not the last recorded entry, a gap is
 * recorded, whether the cause was a full queue, a full disk, a crash, an installed snapshot or a
 * discarded store.
 */
final class Recorder implements AutoCloseable {
    /** The number of changes at which a batch is written, to bound its memory. */
    private static final int MAX_BATCH_CHANGES = 2_000;

    /** Bounds the time that an eviction takes, during which new entries wait in the queue. */
    private static final int MAX_HOLDS_PER_EVICTION = 100_000;

    /** Bounds the time that opening takes, likewise. */
    private static final int MAX_RESTORED_LOSSES = 100_000;

    private final HoldStore store;
    private final Admission admission = new Admission();
    private final Map<Space, Long> usedBytes = new EnumMap<>(Space.class);
    private final long usableBytes;
    private final Gaps gaps;
    private final WallClock clock;

    private String clusterId;
    private long position;
    private long term;

    /** The cluster time of the last recorded entry. */
    private long clockMillis;

    private int uncommittedChanges;

    private Recorder(HoldStore store, long sizeBytes) throws IOException {
        this.store = store;
        // Half of the size is reserved for RocksDB's log, and for deleted holds that await
        // compaction.
        usableBytes = sizeBytes / 2;
        Checkpoint checkpoint = store.checkpoint();
        clusterId = checkpoint.clusterId();
        position = checkpoint.position();
        term = checkpoint.term();
        clockMillis = checkpoint.clockMillis();
        gaps = new Gaps(checkpoint.gaps());
        clock = new WallClock(checkpoint.offsets());
        for (Space space : Space.values()) {
            usedBytes.put(
                    space,
                    checkpoint.usage().stream()
                            .filter(usage -> usage.code() == space.code)
                            .mapToLong(Checkpoint.Usage::bytes)
                            .sum());
        }
        restoreLosses();
    }

    /**
     * Replays both spaces in the order of the log, since a loss and the next hold can be in either.
     */
    private void restoreLosses() throws IOException {
        try (HoldStore.Cursor lost = scanNewest(Space.LOST);
                HoldStore.Cursor oftenLost = scanNewest(Space.OFTEN_LOST)) {
            while (lost.key() != null || oftenLost.key() != null) {
                HoldStore.Cursor next =
                        idAt(lost).compareTo(idAt(oftenLost)) < 0 ? lost : oftenLost;
                admission.restore(next.hold());
                next.advance();
            }
        }
    }

    private static HoldRecord.Id idAt(HoldStore.Cursor holds) {
        return holds.key() == null ? HoldRecord.Id.OPEN : holds.key().id();
    }

    private HoldStore.Cursor scanNewest(Space space) throws IOException {
        HoldRecord.Id start = scanStart(space);
        try (HoldStore.Cursor holds =
                store.scan(space, HoldRecord.Id.OPEN, /* isBackward= */ true)) {
            for (int count = 0; count < MAX_RESTORED_LOSSES && holds.key() != null; count++) {
                start = holds.key().id();
                holds.advance();
            }
        }
        return store.scan(space, start, /* isBackward= */ false);
    }

    static Recorder open(Path directory, long sizeBytes) throws IOException {
        HoldStore store = HoldStore.open(directory, sizeBytes);
        try {
            return new Recorder(store, sizeBytes);
        } catch (IOException | RuntimeException failure) {
            store.close();
            throw failure;
        }
    }

    HoldStore store() {
        return store;
    }

    WallClock clock() {
        return clock;
    }

    /** Ties the store to a cluster. Returns false if the store belongs to another cluster. */
    boolean tryBindToCluster(String id) {
        if (clusterId.isEmpty()) {
            clusterId = id;
        }
        return id.isEmpty() || clusterId.equals(id);
    }

    /**
     * Returns all gaps, including one for the entries that the state machine has applied but that
     * are not recorded yet.
     */
    List<HistoryGap> gapsUpTo(long appliedPosition, long appliedClockMillis) {
        List<HistoryGap> allGaps = new ArrayList<>(gaps.all());
        if (position < appliedPosition) {
            allGaps.add(unrecordedGap(position, appliedPosition, appliedClockMillis));
        }
        return allGaps;
    }

    void record(AppliedEntry entry) throws IOException {
        if (entry.position <= position) {
            return;
        }
        if (entry.previousPosition != position || entry.isTruncated) {
            long lastPosition = entry.isTruncated ? entry.position : entry.previousPosition;
            gaps.add(unrecordedGap(position, lastPosition, entry.clockMillis));
        }
        if (entry.term != term) {
            clock.termEnded(clockMillis);
        }
        if (entry.announcement != null) {
            clock.applyAnnouncement(entry.announcement);
        }
        position = entry.position;
        term = entry.term;
        clockMillis = entry.clockMillis;
        storeEndedHolds(entry);
        if (uncommittedChanges >= MAX_BATCH_CHANGES || store.isBatchFull()) {
            commit();
        }
    }

    private void storeEndedHolds(AppliedEntry entry) throws IOException {
        int omittedHolds = 0;
        for (HoldRecord hold : entry.endedHolds) {
            Space space = admission.admit(hold);
            if (space == null) {
                omittedHolds++;
            } else {
                usedBytes.merge(space, store.add(space, hold), Long::sum);
                uncommittedChanges++;
            }
        }
        if (omittedHolds > 0) {
            gaps.add(
                    new HistoryGap(
                            Kind.COUNTED,
                            entry.previousPosition,
                            position,
                            clockMillis,
                            clockMillis,
                            omittedHolds));
        }
        // Even if no hold was stored, the new position must be written.
        uncommittedChanges = Math.max(1, uncommittedChanges);
    }

    private HistoryGap unrecordedGap(long afterPosition, long lastPosition, long toMillis) {
        return new HistoryGap(
                Kind.NOT_RECORDED, afterPosition, lastPosition, clockMillis, toMillis, 0);
    }

    /** Writes the pending changes, and deletes the oldest holds if the store is full. */
    void commit() throws IOException {
        writeBatch();
        long totalBytes = usedBytes.values().stream().mapToLong(Long::longValue).sum();
        long diskBytes = store.compressedBytes(totalBytes);
        if (diskBytes > usableBytes) {
            trimTo((long) ((double) totalBytes / diskBytes * usableBytes));
        }
    }

    /** Gives each space its share, and divides what it does not need among the fuller ones. */
    private void trimTo(long capacityBytes) throws IOException {
        Space[] spaces = Space.values();
        Arrays.sort(spaces, Comparator.comparingLong(space -> usedBy(space) / space.percent));
        long bytesLeft = capacityBytes;
        int percentLeft = 100;
        for (Space space : spaces) {
            long limitBytes = bytesLeft * space.percent / percentLeft;
            if (usedBy(space) > limitBytes) {
                evict(space, endedMillis -> usedBy(space) > limitBytes);
            }
            bytesLeft -= Math.min(limitBytes, usedBy(space));
            percentLeft -= space.percent;
        }
    }

    /**
     * Deletes the holds that are older than the retention. Their age is taken from the cluster
     * clock, so that a step of the wall clock erases nothing.
     *
     * @param idleMillis how much time has passed since the last recorded entry, at least
     */
    void expire(long retentionMillis, long idleMillis) throws IOException {
        writeBatch();
        long cutoffMillis = clockMillis + idleMillis - retentionMillis;
        for (Space space : Space.values()) {
            evict(space, endedMillis -> endedMillis < cutoffMillis);
        }
    }

    private long usedBy(Space space) {
        return usedBytes.getOrDefault(space, 0L);
    }

    private void evict(Space space, LongPredicate shouldEvict) throws IOException {
        try (HoldStore.Cursor holds =
                store.scan(space, scanStart(space), /* isBackward= */ false)) {
            HoldKey key = holds.key();
            for (int count = 0;
                    count < MAX_HOLDS_PER_EVICTION
                            && key != null
                            && shouldEvict.test(key.endedMillis());
                    count++) {
                usedBytes.merge(space, -holds.delete(), Long::sum);
                gaps.add(
                        new HistoryGap(
                                space.deletionGapKind,
                                0,
                                key.id().position(),
                                0,
                                key.endedMillis(),
                                0));
                if (++uncommittedChanges >= MAX_BATCH_CHANGES || store.isBatchFull()) {
                    writeBatch();
                }
                holds.advance();
                key = holds.key();
            }
        }
        writeBatch();
    }

    /** Returns the id at which to start scanning a space, to avoid stepping over deleted holds. */
    private HoldRecord.Id scanStart(Space space) {
        HistoryGap deletionGap = gaps.last(space.deletionGapKind);
        return deletionGap == null
                ? HoldRecord.Id.START
                : new HoldRecord.Id(deletionGap.lastPosition(), 0);
    }

    private void writeBatch() throws IOException {
        if (uncommittedChanges > 0) {
            uncommittedChanges = 0;
            List<Checkpoint.Usage> usage =
                    Arrays.stream(Space.values())
                            .map(s -> new Checkpoint.Usage(s.code, usedBy(s)))
                            .toList();
            store.commit(
                    new Checkpoint(
                            clusterId,
                            position,
                            term,
                            clockMillis,
                            usage,
                            gaps.all(),
                            clock.offsetsToSave()));
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
