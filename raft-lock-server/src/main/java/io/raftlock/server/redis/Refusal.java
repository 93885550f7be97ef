package io.raftlock.server.redis;

/** A command is refused, and has had no effect. The message is the error reply. */
class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * @param error begins with its code, such as {@code ERR}
     */
    Refusal(String error) {
        super(error, null, false, false);
    }

    static Refusal notALockCommand(String command) {
        return new Refusal(
                "ERR unknown command '%s': raft-lock serves locks and is not a cache; docs/redis.md lists its commands"
                        .formatted(Words.shown(command)));
    }

    boolean isTemporary() {
        return String.valueOf(getMessage()).startsWith("TRYAGAIN ");
    }

    Reply reply() {
        return new Reply.Failure(Words.of(String.valueOf(getMessage())));
    }
}
