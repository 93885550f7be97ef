package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;

/** A part of the store with its own size limit, so that its holds push out no others. */
enum Space {
    /** Lost holds, and the next hold of each such lock. */
    LOST(1, 25, HistoryGap.Kind.DELETED_LOST),
    LONG(2, 40, HistoryGap.Kind.DELETED_LONG),
    SHORT(3, 15, HistoryGap.Kind.DELETED_SHORT),
    /** What a lock has beyond its allowance of long or short holds. */
    BUSY(4, 15, HistoryGap.Kind.DELETED_BUSY),
    /** The same for {@link #LOST}. Kept apart, so that a search for losses is short. */
    OFTEN_LOST(5, 5, HistoryGap.Kind.DELETED_OFTEN_LOST);

    /** The first byte of its keys. */
    final byte code;

    final int percent;
    final HistoryGap.Kind deletion;

    Space(int code, int percent, HistoryGap.Kind deletion) {
        this.code = (byte) code;
        this.percent = percent;
        this.deletion = deletion;
    }
}
