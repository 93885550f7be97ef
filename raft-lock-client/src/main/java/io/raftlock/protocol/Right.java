package io.raftlock.protocol;

/**
 * What a user may do with all locks whose names begin with the prefix.
 *
 * @param prefix at most as long as the name of a lock; empty for all locks
 */
public record Right(Action action, String prefix) {
    /** The right to change users and members, and to read backups. */
    public static final Right ADMINISTER_ALL = new Right(Action.ADMINISTER, "");

    /** What a right allows. The codes are part of the protocol and of the log format. */
    public enum Action {
        /** Allows viewing a lock's holders and waiters. Implied by every other action. */
        INSPECT(1),
        /** Allows acquiring, extending, detaching and resizing locks. */
        ACQUIRE(2),
        /** Allows ending the holds of other clients. */
        FREE(3),
        /**
         * Implies all other actions. If granted for all locks, also allows administering the
         * cluster.
         */
        ADMINISTER(4);

        private final int code;

        Action(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        private boolean includes(Action other) {
            return this == other || this == ADMINISTER || other == INSPECT;
        }
    }

    /**
     * Whether this right allows the action.
     *
     * @param lock the name of a lock, or empty for the cluster itself
     */
    public boolean allows(Action requestedAction, String lock) {
        return action.includes(requestedAction) && lock.startsWith(prefix);
    }
}
