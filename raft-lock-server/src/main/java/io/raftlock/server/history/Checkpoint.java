package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;

import java.util.List;

/**
 * How much of the log the history store has recorded. The checkpoint is written atomically with the
 * holds, so that the two agree after a crash. Public only for the codec; its components are part of
 * the store's format.
 *
 * @param clusterId the id of the cluster, or empty while it is unknown
 * @param position the log position of the last recorded entry
 * @param term the term of the last recorded entry
 * @param clockMillis the cluster time of the last recorded entry
 * @param usage the storage used by each partition of the store
 * @param gaps the ranges of the log for which the store lacks holds
 * @param offsets the offsets that convert cluster times to wall-clock times
 */
public record Checkpoint(
        String clusterId,
        long position,
        long term,
        long clockMillis,
        List<Usage> usage,
        List<HistoryGap> gaps,
        List<Offset> offsets) {

    static final Checkpoint EMPTY = new Checkpoint("", 0, 0, 0, List.of(), List.of(), List.of());

    /**
     * The storage used by one partition of the store, which is called a {@link Space}.
     *
     * @param code the space's {@link Space#code}
     * @param bytes the uncompressed size of the space's keys and values
     */
    public record Usage(int code, long bytes) {}

    /** The {@link WallClock} offset that applies after the cluster time {@code afterMillis}. */
    public record Offset(long afterMillis, long offsetMillis) {}
}
