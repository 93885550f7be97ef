package io.raftlock.protocol;

/** A change to a user, requested by an administrator. */
public sealed interface UserChange {

    /**
     * Adds a user. A new user has no rights, except that the cluster's first user becomes an
     * administrator.
     *
     * @param secretHash the result of {@link Login#hash}, or empty for a user who authenticates
     *     with a certificate
     */
    record Add(String name, String secretHash) implements UserChange {}

    /**
     * Replaces the secret, which ends the sessions of the user as {@link Request.EndSession} does.
     *
     * @param secretHash as in {@link Add}
     */
    record Renew(String name, String secretHash) implements UserChange {}

    /** Removes the user, which ends its sessions. */
    record Remove(String name) implements UserChange {}

    record Grant(String name, Right right) implements UserChange {}

    record Revoke(String name, Right right) implements UserChange {}

    String name();
}
