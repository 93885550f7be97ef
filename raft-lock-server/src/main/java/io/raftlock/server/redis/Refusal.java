package io.raftlock.server.redis;

/** Signals that a command was refused and had no effect. The message is the error reply. */
class Refusal extends RuntimeException {
    /**
     * The error code for commands that Redis would have accepted. Some clients, such as phpredis,
     * return {@code ERR} as false, which is also their result for a lock that is held.
     */
    static final String POLICY = "REFUSED ";

    private static final long serialVersionUID = 1;

    /**
     * Creates a refusal.
     *
     * @param error the error reply, starting with a code such as {@code ERR}
     */
    Refusal(String error) {
        super(error, null, false, false);
    }

    /** Returns the refusal for a command that Redis would have accepted. */
    static Refusal byPolicy(String why) {
        return new Refusal(POLICY + why);
    }

    /** Returns the refusal for an unsupported command. Client handshakes match its first words. */
    static Refusal notALockCommand(String command) {
        return new Refusal(
                "ERR unknown command '%s': raft-lock serves locks and is not a cache; docs/redis.md lists its commands"
                        .formatted(Words.shown(command)));
    }

    boolean isByPolicy() {
        return String.valueOf(getMessage()).startsWith(POLICY);
    }

    boolean isTemporary() {
        return String.valueOf(getMessage()).startsWith("TRYAGAIN ");
    }

    Reply reply() {
        return new Reply.Failure(Words.of(String.valueOf(getMessage())));
    }
}
