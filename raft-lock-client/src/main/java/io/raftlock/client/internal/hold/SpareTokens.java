package io.raftlock.client.internal.hold;

import io.raftlock.client.FencingToken;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The tokens for further takes of a cached lock, in rising order. Guarded by its {@link
 * CachedLock}.
 */
public final class SpareTokens {
    /** Half of what a log entry has: the next range should arrive before this one is used up. */
    private static final int LOW = 2_048;

    private long next;
    private int left;

    /** The range that follows, or null. */
    private Response.@Nullable Grant following;

    private boolean isRenewing;

    public SpareTokens(Response.Grant grant) {
        use(grant);
    }

    private void use(Response.Grant range) {
        next = range.firstSpare();
        left = range.spareTokens();
    }

    boolean isEmpty() {
        return left == 0 && following == null;
    }

    FencingToken take() {
        if (left == 0) {
            use(Objects.requireNonNull(following, "no token is left"));
            following = null;
        }
        left--;
        return new FencingToken(next++);
    }

    /** Returns whether the caller has to ask for the next range: true once for each. */
    boolean startRenewal() {
        boolean isDue = left < LOW && following == null && !isRenewing;
        isRenewing |= isDue;
        return isDue;
    }

    /** Adds the next range; false if it has no new tokens. */
    boolean renewed(Response.Grant range) {
        if (range.spareTokens() <= 0 || range.firstSpare() < next + left) {
            return false;
        }
        following = range;
        isRenewing = false;
        return true;
    }
}
