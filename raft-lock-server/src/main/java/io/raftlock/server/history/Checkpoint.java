package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;

import java.util.List;

/**
 * How far the store has got. Written together with the holds, so that the two agree after a crash.
 * Public only for the codec; its components are part of the store's format.
 *
 * @param clusterId empty while it is unknown
 * @param position of the last entry that was recorded
 * @param term of that entry
 * @param clockMillis of that entry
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
     * The contents of a {@link Space}.
     *
     * @param bytes of its keys and values, uncompressed
     */
    public record Usage(int code, long bytes) {}

    /** An entry of the {@link WallClock}. */
    public record Offset(long afterMillis, long offsetMillis) {}
}
