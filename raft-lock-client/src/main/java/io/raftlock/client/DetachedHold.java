package io.raftlock.client;

import java.util.HexFormat;
import java.util.Objects;

/**
 * A lock that stays reserved without a holder, until an application claims it or the reservation
 * expires. Claiming the lock is called <em>taking it up</em>; see {@link RaftLockClient#takeUp}. A
 * detached hold can be stored and sent as text.
 *
 * <pre>{@code
 * String text = lock.acquire().detach(Duration.ofHours(8)).toText();
 * // later, in this or another application
 * Optional<LockGrant> grant = client.takeUp(DetachedHold.parse(text));
 * }</pre>
 *
 * <p>Anyone who has the text can take the lock up, once.
 */
public final class DetachedHold {
    private static final int SECRET_DIGITS = 16;

    private final String lockName;
    private final FencingToken token;
    private final long secret;

    DetachedHold(String lockName, FencingToken token, long secret) {
        this.lockName = lockName;
        this.token = token;
        this.secret = secret;
    }

    /** Returns the name of the lock. */
    public String lockName() {
        return lockName;
    }

    /**
     * Returns the token with which the cluster granted the hold. It is the lock's highest token
     * until the hold is taken up, unless the lock was {@linkplain AcquireOptions#cacheFor cached}.
     * In that case, it is the token of the first use, and any later uses had higher tokens.
     */
    public FencingToken token() {
        return token;
    }

    long secret() {
        return secret;
    }

    /** Returns a string from which {@link #parse} creates an equal object. */
    public String toText() {
        return "%s:%s:%s".formatted(token.value(), HexFormat.of().toHexDigits(secret), lockName);
    }

    /**
     * Returns the detached hold described by a string from {@link #toText}.
     *
     * @throws IllegalArgumentException if the text was not produced by {@link #toText}
     */
    public static DetachedHold parse(String text) {
        String[] parts = text.split(":", 3);
        if (parts.length == 3 && parts[1].length() == SECRET_DIGITS) {
            try {
                return new DetachedHold(
                        parts[2],
                        new FencingToken(Long.parseLong(parts[0])),
                        HexFormat.fromHexDigitsToLong(parts[1]));
            } catch (IllegalArgumentException invalidNumber) {
                throw new IllegalArgumentException(
                        "the text is not a valid detached hold", invalidNumber);
            }
        }
        throw new IllegalArgumentException("the text is not a valid detached hold");
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DetachedHold hold
                && lockName.equals(hold.lockName)
                && token.equals(hold.token)
                && secret == hold.secret;
    }

    @Override
    public int hashCode() {
        return Objects.hash(lockName, token, secret);
    }

    /** Returns a description that omits the secret. */
    @Override
    public String toString() {
        return "DetachedHold[%s, token %s]".formatted(lockName, token.value());
    }
}
