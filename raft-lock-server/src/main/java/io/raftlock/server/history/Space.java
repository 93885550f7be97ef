package io.raftlock.server.history;

import io.raftlock.protocol.HistoryGap;

/** A part of the store with its own size limit, so that its holds push out no others. */
enum Space {
    /** Lost holds, and the next hold of each such lock. */
    LOST(1, 25, HistoryGap.Kind.DELETED_LOST),
    LONG(2, 40, HistoryGap.Kind.DELETED_LONG),
    SHORT(3, 15, HistoryGap.Kind.DELETED_SHORT),
    /** What a lock has beyond its allowance in any of the other spaces. */
    BUSY(4, 20, HistoryGap.Kind.DELETED_BUSY);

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
