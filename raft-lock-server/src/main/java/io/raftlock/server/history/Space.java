package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;

/**
 * A partition of the history store with its own share of the size, so that one class of holds
 * cannot evict another.
 */
enum Space {
    /** Holds that their owners lost, and the first hold of the same lock after each loss. */
    LOST(1, 25, HistoryGap.Kind.DELETED_LOST),
    /** Holds that lasted longer than {@link Admission#SHORT_MILLIS}. */
    LONG(2, 40, HistoryGap.Kind.DELETED_LONG),
    /** Holds that lasted at most {@link Admission#SHORT_MILLIS}. */
    SHORT(3, 15, HistoryGap.Kind.DELETED_SHORT),
    /**
     * Long or short holds beyond their {@link Allowance}, and short holds beyond the rate limit of
     * {@link #SHORT}.
     */
    BUSY(4, 15, HistoryGap.Kind.DELETED_BUSY),
    /**
     * Holds that would belong in {@link #LOST}, but exceed their {@link Allowance}. Separate from
     * {@link #BUSY}, so that a search for losses is fast.
     */
    OFTEN_LOST(5, 5, HistoryGap.Kind.DELETED_OFTEN_LOST);

    /** The first byte of this space's keys. */
    final byte code;

    /**
     * This space's share of the store's usable size. Other spaces may use what it does not need.
     */
    final int percent;

    /** The kind of gap recorded when holds are deleted from this space. */
    final HistoryGap.Kind deletionGapKind;

    Space(int code, int percent, HistoryGap.Kind deletionGapKind) {
        this.code = (byte) code;
        this.percent = percent;
        this.deletionGapKind = deletionGapKind;
    }
}
