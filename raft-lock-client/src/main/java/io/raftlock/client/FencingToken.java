package io.raftlock.client;

/**
 * A number that comes with each grant of a lock. A later grant of a lock has a greater token than
 * an earlier one, regardless of failures and restarts in between. Readers that acquire a lock
 * together, and holders of one semaphore, may have equal tokens. Storage that remembers the
 * greatest token it has seen, and rejects smaller ones, is protected from a holder that has lost
 * the lock and does not know it yet. Tokens of different locks say nothing about the order of their
 * grants. A new cluster starts with low tokens, and a restored cluster continues above all earlier
 * tokens.
 *
 * <p>The storage must see the token before the holder's first read, and with each write. If the
 * storage checks only writes, an earlier holder can still write between this holder's read and its
 * write, and that update is lost. See {@link io.raftlock.client.guard.ColumnGuard} and {@link
 * io.raftlock.client.guard.TableGuard}.
 *
 * @param value the number to store and compare; never negative
 */
public record FencingToken(long value) implements Comparable<FencingToken> {
    /** The number of low-order bits of a token that are not part of the log index. */
    private static final int POSITION_BITS = 12;

    /**
     * Creates a token.
     *
     * @throws IllegalArgumentException if the value is negative
     */
    public FencingToken {
        if (value < 0) {
            throw new IllegalArgumentException(
                    "a fencing token must not be negative, but this one is " + value);
        }
    }

    /**
     * Returns the position in the cluster's log at which the token was issued: that of the grant,
     * or an earlier one if the holder had to wait. The value is meaningless if the cluster was ever
     * restored from a backup or recovered.
     */
    public long logIndex() {
        return value >>> POSITION_BITS;
    }

    /** Orders the tokens of one lock by the time of their grants. */
    @Override
    public int compareTo(FencingToken other) {
        return Long.compare(value, other.value);
    }
}
