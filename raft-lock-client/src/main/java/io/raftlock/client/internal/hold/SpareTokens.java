package io.raftlock.client.internal.hold;

import io.raftlock.client.FencingToken;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The tokens for further uses of a cached lock, in ascending order. Guarded by its {@link
 * CachedLock}.
 */
public final class SpareTokens {
    /**
     * Half of a log entry's tokens, so that the next range should arrive before this one runs out.
     */
    private static final int RENEWAL_THRESHOLD = 2_048;

    private long next;
    private int left;

    /** The range that follows, or null. */
    private Response.@Nullable Grant nextRange;

    private boolean isRenewing;

    public SpareTokens(Response.Grant grant) {
        use(grant);
    }

    private void use(Response.Grant range) {
        next = range.firstSpare();
        left = range.spareTokens();
    }

    boolean isEmpty() {
        return left == 0 && nextRange == null;
    }

    FencingToken take() {
        if (left == 0) {
            use(Objects.requireNonNull(nextRange, "no token is left"));
            nextRange = null;
        }
        left--;
        return new FencingToken(next++);
    }

    /** Returns whether the caller must request the next range, which is true once per range. */
    boolean startRenewal() {
        boolean isDue = left < RENEWAL_THRESHOLD && nextRange == null && !isRenewing;
        isRenewing |= isDue;
        return isDue;
    }

    /** Adds the next range; false if it has no new tokens. */
    boolean renewed(Response.Grant range) {
        if (range.spareTokens() <= 0 || range.firstSpare() < next + left) {
            return false;
        }
        nextRange = range;
        isRenewing = false;
        return true;
    }
}
