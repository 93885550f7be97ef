package io.raftlock.chaos.checker;

import io.raftlock.chaos.checker.LogPositions.Placed;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Bounds the times at which positions of the log were applied. The log has no timestamps of the
 * clients' clock, but each call was answered after its position was applied.
 */
final class PositionTimes {
    private final long[] positions;
    private final long[] earliestReturn;
    private final long[] latestBegin;

    /** Reads all calls with a position, in order of position. */
    PositionTimes(List<Placed> inOrder) {
        int count = inOrder.size();
        positions = new long[count];
        earliestReturn = new long[count + 1];
        earliestReturn[count] = Long.MAX_VALUE;
        for (int i = count - 1; i >= 0; i--) {
            Placed placed = inOrder.get(i);
            positions[i] = placed.position();
            earliestReturn[i] = Math.min(earliestReturn[i + 1], placed.settledNanos());
        }
        latestBegin = inOrder.stream().mapToLong(placed -> placed.call().invokedNanos()).toArray();
        Arrays.parallelPrefix(latestBegin, Math::max);
    }

    /**
     * Returns the time by which a position was applied, or {@code Long.MAX_VALUE} if no call with a
     * later position was answered.
     */
    long appliedByNanos(long position) {
        return earliestReturn[first(i -> positions[i] > position)];
    }

    /** Returns the highest position whose call had returned by that time, or 0. */
    long lastKnownAt(long nanos) {
        int next = first(i -> earliestReturn[i] >= nanos);
        return next == 0 ? 0 : positions[next - 1];
    }

    /** Returns the lowest position whose call began after that time, or {@code Long.MAX_VALUE}. */
    long firstAskedAfter(long nanos) {
        int found = first(i -> latestBegin[i] > nanos);
        return found == positions.length ? Long.MAX_VALUE : positions[found];
    }

    /** Returns the first index with a property that all later ones have too, or else the length. */
    private int first(IntPredicate property) {
        int from = 0;
        int to = positions.length;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (property.test(middle)) {
                to = middle;
            } else {
                from = middle + 1;
            }
        }
        return from;
    }
}
