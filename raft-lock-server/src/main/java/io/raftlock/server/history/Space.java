package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;

/**
 * A partition of the store with its own size limit, so that one class of holds cannot evict
 * another.
 */
enum Space {
    /** Lost holds, and the next hold of each such lock. */
    LOST(1, 25, HistoryGap.Kind.DELETED_LOST),
    LONG(2, 40, HistoryGap.Kind.DELETED_LONG),
    SHORT(3, 15, HistoryGap.Kind.DELETED_SHORT),
    /**
     * Long or short holds beyond a lock's {@linkplain Admission#ALLOWANCE allowance}, and short
     * holds beyond the rate limit of {@link #SHORT}.
     */
    BUSY(4, 15, HistoryGap.Kind.DELETED_BUSY),
    /**
     * Holds beyond a lock's allowance in {@link #LOST}. Separate from {@link #BUSY}, so that a
     * search for losses is fast.
     */
    OFTEN_LOST(5, 5, HistoryGap.Kind.DELETED_OFTEN_LOST);

    /** The first byte of this space's keys. */
    final byte code;

    /** This space's share of the store's usable size. */
    final int percent;

    /** The kind of gap recorded when holds are deleted from this space. */
    final HistoryGap.Kind deletion;

    Space(int code, int percent, HistoryGap.Kind deletion) {
        this.code = (byte) code;
        this.percent = percent;
        this.deletion = deletion;
    }
}
