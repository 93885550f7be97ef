package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;

/**
 * A guard rejected a token because it has already seen a later holder of the lock: the caller has
 * lost the lock, whether it knows it or not. Nothing was written by the rejected call. Roll back
 * the transaction that the call was part of; Spring does so for this exception, as it is unchecked.
 */
public final class StaleTokenException extends RuntimeException {
    private final String resource;
    private final FencingToken token;
    private final FencingToken highest;

    StaleTokenException(String resource, FencingToken token, long highest) {
        super(
                "the token %s is stale: a later holder of the lock has presented %s for \"%s\"; if every token is rejected, see docs/operate/runbook.md#guards-reject-every-token"
                        .formatted(token.value(), highest, resource));
        this.resource = resource;
        this.token = token;
        this.highest = new FencingToken(highest);
    }

    /**
     * Returns the resource that the token was presented for: the name of the lock, or the table and
     * key of a row.
     */
    public String resource() {
        return resource;
    }

    /** Returns the token that was rejected. */
    public FencingToken token() {
        return token;
    }

    /** Returns the highest token that the guard had seen. */
    public FencingToken highest() {
        return highest;
    }
}
