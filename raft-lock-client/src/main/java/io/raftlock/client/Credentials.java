package io.raftlock.client;

import java.util.Objects;

/**
 * The name and the secret of a user of the cluster, as {@code raft-lock users add} has printed it.
 *
 * @param user the name
 * @param secret never printed or logged. White space around it, such as the line end of a file, is
 *     removed
 */
public record Credentials(String user, String secret) {
    /**
     * @throws IllegalArgumentException if one of them is empty
     */
    public Credentials {
        Objects.requireNonNull(user, "user");
        secret = Objects.requireNonNull(secret, "secret").strip();
        if (user.isEmpty() || secret.isEmpty()) {
            throw new IllegalArgumentException(
                    "credentials need a user name and a secret, but the %s is empty"
                            .formatted(user.isEmpty() ? "name" : "secret"));
        }
    }

    /** Returns the name alone. */
    @Override
    public String toString() {
        return "Credentials[" + user + "]";
    }
}
