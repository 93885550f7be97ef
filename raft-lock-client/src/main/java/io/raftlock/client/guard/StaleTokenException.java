package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;

/**
 * A guard rejected a token because it knows of a later holder of the lock: the caller has lost the
 * lock, whether it knows it or not. Nothing was written by the rejected call. Roll back the
 * transaction that the call was part of; Spring does so for this exception, as it is unchecked.
 */
public final class StaleTokenException extends RuntimeException {
    private final String resource;
    private final FencingToken token;
    private final FencingToken highest;

    StaleTokenException(String resource, FencingToken token, long highest) {
        this(
                "the token %s is stale: a later holder of the lock has presented %s for \"%s\"; if every token is rejected, see docs/operate/runbook.md#guards-reject-every-token"
                        .formatted(token.value(), highest, resource),
                resource,
                token,
                highest);
    }

    private StaleTokenException(String message, String resource, FencingToken token, long highest) {
        super(message);
        this.resource = resource;
        this.token = token;
        this.highest = new FencingToken(highest);
    }

    /** Reports a later holder that the guard knows of from the cluster. */
    static StaleTokenException replaced(String lockName, FencingToken token, long holdersToken) {
        return new StaleTokenException(
                "the token %s is stale: the lock \"%s\" has since been granted with the token %s"
                        .formatted(token.value(), lockName, holdersToken),
                lockName,
                token,
                holdersToken);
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

    /** Returns the highest token that the guard knew of. */
    public FencingToken highest() {
        return highest;
    }
}
