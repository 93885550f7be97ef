package io.raftlock.client;

import java.util.Objects;

/**
 * The name of a cluster user, and the secret that {@code raft-lock users add} printed for it.
 *
 * @param user the user name
 * @param secret the secret, which the client never prints or logs. Surrounding whitespace, such as
 *     a trailing newline, is removed
 */
public record Credentials(String user, String secret) {
    /**
     * Creates credentials.
     *
     * @throws IllegalArgumentException if the user name or the secret is empty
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

    /** Returns a string with the user name but not the secret. */
    @Override
    public String toString() {
        return "Credentials[" + user + "]";
    }
}
