package io.raftlock.protocol;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/**
 * Finds out whether a cluster ignores a caller's credentials. A cluster that was bootstrapped again
 * after losing its data has no users, and serves everybody.
 */
public final class IgnoredCredentials {
    /**
     * The request that asks who the caller is. Send it to the leader, over a connection with a
     * login or a client certificate.
     */
    public static final Request QUESTION = new Request.DescribeCaller("");

    /** The user name that a cluster assigns to unauthenticated callers. */
    private static final String ANYONE = "anyone";

    private static final String ADVICE =
            "; if it had users before, it may have lost its data and been bootstrapped again with"
                    + " lower fencing tokens, so restore it from a backup";

    private IgnoredCredentials() {}

    /**
     * Returns a warning if the answer to {@link #QUESTION} shows that the credentials are ignored.
     *
     * @param login null if the caller presented only a certificate
     */
    public static Optional<String> warning(@Nullable Login login, Response answer) {
        boolean isUnauthenticated =
                answer instanceof Response.Users caller
                        && caller.users().stream().anyMatch(user -> user.name().equals(ANYONE));
        if (!isUnauthenticated || (login != null && login.user().equals(ANYONE))) {
            return Optional.empty();
        }
        // A cluster with users refuses an unknown login, but may serve an unknown certificate.
        String finding =
                login == null
                        ? "the cluster ignores the client certificate and is open to everyone: it"
                                + " has no users, or none for this certificate"
                        : ("the cluster ignores the credentials of \"%s\" and is open to everyone:"
                                        + " it has no users")
                                .formatted(login.user());
        return Optional.of(finding + ADVICE);
    }
}
