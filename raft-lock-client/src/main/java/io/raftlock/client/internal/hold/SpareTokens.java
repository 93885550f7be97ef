package io.raftlock.client.internal.hold;

import io.raftlock.client.FencingToken;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The fencing tokens with which a client reacquires a cached lock without contacting the cluster.
 * The cluster issues them in ranges, and they are used in ascending order. Guarded by the {@link
 * CachedLock} that owns this object.
 */
public final class SpareTokens {
    /**
     * The next range is requested when fewer tokens than this remain. The threshold is half of the
     * tokens that one log entry provides, so the next range should arrive before the current one
     * runs out.
     */
    private static final int RENEWAL_THRESHOLD = 2_048;

    private long next;
    private int remainingCount;

    /** The range that follows, or null. */
    private Response.@Nullable Grant nextRange;

    private boolean isRenewing;

    public SpareTokens(Response.Grant grant) {
        startRange(grant);
    }

    private void startRange(Response.Grant range) {
        next = range.firstSpare();
        remainingCount = range.spareTokens();
    }

    boolean isEmpty() {
        return remainingCount == 0 && nextRange == null;
    }

    FencingToken take() {
        if (remainingCount == 0) {
            startRange(Objects.requireNonNull(nextRange, "no token is left"));
            nextRange = null;
        }
        remainingCount--;
        return new FencingToken(next++);
    }

    /**
     * Marks a renewal as started if tokens are running low. Returns true, once per range, if the
     * caller must request the next range.
     */
    boolean startRenewal() {
        boolean isDue = remainingCount < RENEWAL_THRESHOLD && nextRange == null && !isRenewing;
        isRenewing |= isDue;
        return isDue;
    }

    /** Adds the next range. Returns false if it has no new tokens. */
    boolean addRange(Response.Grant range) {
        if (range.spareTokens() <= 0 || range.firstSpare() < next + remainingCount) {
            return false;
        }
        nextRange = range;
        isRenewing = false;
        return true;
    }
}
