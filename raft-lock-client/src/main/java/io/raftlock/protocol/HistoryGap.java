package io.raftlock.protocol;

/**
 * A range of the log for which the lock history lacks some or all holds. {@code fromMillis} and
 * {@code toMillis} use the same clock as the times in a {@link HoldRecord}.
 *
 * @param afterPosition the start of the range, exclusive
 * @param lastPosition the end of the range, inclusive
 * @param count the number of missing holds, or 0 if unknown
 */
public record HistoryGap(
        Kind kind,
        long afterPosition,
        long lastPosition,
        long fromMillis,
        long toMillis,
        long count) {

    /** Which holds are missing, and why. */
    public enum Kind implements HoldRecord.Coded {
        /** Any hold may be missing: the node was down, fell behind, or could not write. */
        NOT_RECORDED(1),
        /**
         * Records of {@linkplain HoldRecord.Outcome#isLoss lost} holds were deleted because of
         * their age or to free space.
         */
        DELETED_LOST(2),
        /** Records of holds that lasted more than a second were deleted. */
        DELETED_LONG(3),
        /** Records of holds that lasted up to a second were deleted. */
        DELETED_SHORT(4),
        /** Records of busy locks or families of locks were deleted. */
        DELETED_BUSY(5),
        /** Records of lost holds were deleted for locks or families that were lost often. */
        DELETED_OFTEN_LOST(8),
        /**
         * Holds that lasted up to a second were only counted, because there were too many to
         * record.
         */
        COUNTED(6),
        /** Some current holds did not fit into the response. */
        STILL_HELD(7);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        @Override
        public int code() {
            return code;
        }
    }

    /**
     * Returns a gap that covers this gap and {@code other}, with this gap's kind and the given
     * count.
     */
    public HistoryGap span(HistoryGap other, long totalCount) {
        return new HistoryGap(
                kind,
                Math.min(afterPosition, other.afterPosition),
                Math.max(lastPosition, other.lastPosition),
                Math.min(fromMillis, other.fromMillis),
                Math.max(toMillis, other.toMillis),
                totalCount);
    }

    boolean contains(HistoryGap other) {
        return afterPosition <= other.afterPosition && other.lastPosition <= lastPosition;
    }

    boolean overlaps(HistoryGap other) {
        return afterPosition < other.lastPosition && other.afterPosition < lastPosition;
    }

    /** Returns the intersection with an overlapping gap. */
    HistoryGap intersection(HistoryGap other) {
        HistoryGap start = afterPosition >= other.afterPosition ? this : other;
        HistoryGap end = lastPosition <= other.lastPosition ? this : other;
        // If the later start has no time, this gap's start is a lower bound for it.
        long startMillis = start.fromMillis == 0 ? fromMillis : start.fromMillis;
        return new HistoryGap(
                kind, start.afterPosition, end.lastPosition, startMillis, end.toMillis, 0);
    }
}
