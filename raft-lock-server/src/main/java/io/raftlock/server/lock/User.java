package io.raftlock.server.lock;

import io.raftlock.protocol.Right;

import java.util.List;

/**
 * A user and its rights.
 *
 * @param id the log position of the command that set the secret. Sessions refer to their user by
 *     this id, so no session outlives the secret with which it was opened
 * @param secretHash empty for a user who authenticates with a certificate
 * @param rights the rights in the order in which they were granted
 * @param requiresSecret whether a certificate with the user's name is refused. False for a user
 *     without a secret, and for one whose secret was set before format 9
 */
public record User(
        long id, String name, String secretHash, List<Right> rights, boolean requiresSecret) {
    private static final String ANYONE_NAME = "anyone";

    /**
     * The user for unauthenticated clients. Its rights apply to every client as long as no other
     * user exists.
     */
    public static final User ANYONE =
            new User(0, ANYONE_NAME, "", List.of(new Right(Right.Action.ACQUIRE, "")));

    public User {
        rights = List.copyOf(rights);
    }

    /** Creates a user who may authenticate with a certificate. */
    public User(long id, String name, String secretHash, List<Right> rights) {
        this(id, name, secretHash, rights, false);
    }

    /**
     * Whether the user may perform the action.
     *
     * @param lock the name of a lock, or empty for the cluster itself
     */
    public boolean may(Right.Action action, String lock) {
        for (Right right : rights) {
            if (right.allows(action, lock)) {
                return true;
            }
        }
        return false;
    }

    public boolean isAnyone() {
        return name.equals(ANYONE_NAME);
    }

    boolean isAdministrator() {
        return !isAnyone() && may(Right.Action.ADMINISTER, "");
    }

    User with(List<Right> newRights) {
        return new User(id, name, secretHash, newRights, requiresSecret);
    }
}
