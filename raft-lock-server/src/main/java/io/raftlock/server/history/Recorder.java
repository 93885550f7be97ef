package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HistoryGap.Kind;
import io.raftlock.protocol.HoldRecord;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Writes applied entries to an open store, and keeps it within its limits. After any failure it
 * must be closed. Owned by the history thread.
 *
 * <p>Each entry names the position before it. One at or below the recorder's position is a replay,
 * and is skipped. One that does not follow on from it leaves a gap, whether the cause was a full
 * queue, a full disk, a crash, an installed snapshot or a discarded store.
 */
final class Recorder implements AutoCloseable {
    /** Bounds the memory of a batch, and the time for which eviction keeps the queue waiting. */
    private static final int MAX_BATCH = 2_000;

    private static final int MAX_EVICTED = 100_000;

    private final HoldStore store;
    private final Admission admission = new Admission();
    private final Map<Space, Long> usedBytes = new EnumMap<>(Space.class);
    private final long usableBytes;
    private final Gaps gaps;
    private final WallClock clock;

    private String clusterId;
    private long position;
    private long term;
    private long clockMillis;
    private int uncommitted;

    private Recorder(HoldStore store, long sizeBytes) throws IOException {
        this.store = store;
        // The rest is for RocksDB's log, and for deleted holds that await compaction.
        usableBytes = sizeBytes / 2;
        Checkpoint saved = store.checkpoint();
        clusterId = saved.clusterId();
        position = saved.position();
        term = saved.term();
        clockMillis = saved.clockMillis();
        gaps = new Gaps(saved.gaps());
        clock = new WallClock(saved.offsets());
        for (Space space : Space.values()) {
            usedBytes.put(
                    space,
                    saved.usage().stream()
                            .filter(usage -> usage.code() == space.code)
                            .mapToLong(Checkpoint.Usage::bytes)
                            .sum());
        }
        try (HoldStore.Cursor lost = store.scan(Space.LOST, oldest(Space.LOST), false)) {
            for (; lost.key() != null; lost.advance()) {
                admission.restore(lost.hold());
            }
        }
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

    /** Ties the store to a cluster. Returns false if it belongs to another. */
    boolean claimFor(String id) {
        if (clusterId.isEmpty()) {
            clusterId = id;
        }
        return id.isEmpty() || clusterId.equals(id);
    }

    /** Returns the gaps of a state at that position and time. */
    List<HistoryGap> gapsUpTo(long statePosition, long stateMillis) {
        List<HistoryGap> all = new ArrayList<>(gaps.all());
        if (position < statePosition) {
            all.add(unrecorded(position, statePosition, stateMillis));
        }
        return all;
    }

    void record(AppliedEntry entry) throws IOException {
        if (entry.position <= position) {
            return;
        }
        if (entry.previous != position || entry.isTruncated) {
            long last = entry.isTruncated ? entry.position : entry.previous;
            gaps.add(unrecorded(position, last, entry.clockMillis));
        }
        if (entry.term != term) {
            clock.termEnded(clockMillis);
        }
        if (entry.announcement != null) {
            clock.learn(entry.announcement);
        }
        position = entry.position;
        term = entry.term;
        clockMillis = entry.clockMillis;
        store(entry);
        if (uncommitted >= MAX_BATCH || store.isBatchFull()) {
            commit();
        }
    }

    private void store(AppliedEntry entry) throws IOException {
        int counted = 0;
        for (HoldRecord hold : entry.ended) {
            Space space = admission.admit(hold);
            if (space == null) {
                counted++;
            } else {
                usedBytes.merge(space, store.add(space, hold), Long::sum);
                uncommitted++;
            }
        }
        if (counted > 0) {
            gaps.add(
                    new HistoryGap(
                            Kind.COUNTED,
                            entry.previous,
                            position,
                            clockMillis,
                            clockMillis,
                            counted));
        }
        uncommitted = Math.max(1, uncommitted);
    }

    private HistoryGap unrecorded(long after, long last, long toMillis) {
        return new HistoryGap(Kind.NOT_RECORDED, after, last, clockMillis, toMillis, 0);
    }

    /** Writes what was recorded, and deletes the oldest holds of each space that is full. */
    void commit() throws IOException {
        write();
        for (Space space : Space.values()) {
            if (isFull(space)) {
                evict(space, endedMillis -> isFull(space));
            }
        }
    }

    /** Deletes the holds that ended before that time since the epoch. */
    void expire(long beforeMillis) throws IOException {
        write();
        for (Space space : Space.values()) {
            evict(
                    space,
                    endedMillis -> {
                        long epochMillis = clock.toEpoch(endedMillis);
                        return epochMillis != 0 && epochMillis < beforeMillis;
                    });
        }
    }

    private boolean isFull(Space space) {
        return usedBytes.getOrDefault(space, 0L) > usableBytes * space.percent / 100;
    }

    private void evict(Space space, LongPredicate mustGo) throws IOException {
        try (HoldStore.Cursor holds = store.scan(space, oldest(space), false)) {
            HoldKey key = holds.key();
            for (int count = 0;
                    count < MAX_EVICTED && key != null && mustGo.test(key.endedMillis());
                    count++) {
                usedBytes.merge(space, -holds.delete(), Long::sum);
                gaps.add(
                        new HistoryGap(
                                space.deletion, 0, key.id().position(), 0, key.endedMillis(), 0));
                if (++uncommitted >= MAX_BATCH || store.isBatchFull()) {
                    write();
                }
                holds.advance();
                key = holds.key();
            }
        }
        write();
    }

    /** Returns where a space begins, so that a scan need not skip deleted holds. */
    private HoldRecord.Id oldest(Space space) {
        HistoryGap deleted = gaps.last(space.deletion);
        return deleted == null ? HoldRecord.Id.START : new HoldRecord.Id(deleted.lastPosition(), 0);
    }

    private void write() throws IOException {
        if (uncommitted > 0) {
            uncommitted = 0;
            List<Checkpoint.Usage> usage =
                    Arrays.stream(Space.values())
                            .map(s -> new Checkpoint.Usage(s.code, usedBytes.getOrDefault(s, 0L)))
                            .toList();
            store.commit(
                    new Checkpoint(
                            clusterId,
                            position,
                            term,
                            clockMillis,
                            usage,
                            gaps.all(),
                            clock.saved()));
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
