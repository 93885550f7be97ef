package io.raftlock.server.redis;

import io.raftlock.server.log.Leadership;

/** Signals that a command was refused and had no effect. The message is the error reply. */
class Refusal extends RuntimeException {
    /**
     * The error code for refusing a command that Redis would have accepted. It is not {@code ERR},
     * because clients such as phpredis turn that code into false, which their callers cannot tell
     * from "the lock is held".
     */
    static final String POLICY = "REFUSED ";

    static final String OTHER_KINDS =
            "in Redisson, change getFairLock to getLock if you need only exclusion; for fair order, read-write locks and semaphores, use the Java client";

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

    /** Returns the refusal of a node that is cut off from its leader. */
    static Refusal cutOff(Leadership leadership) {
        return new Refusal(
                "TRYAGAIN this node %s: use another node".formatted(leadership.problem()));
    }

    /**
     * Returns the refusal for an unsupported command. Clients look for the words "ERR unknown
     * command" during their handshake.
     */
    static Refusal notALockCommand(String command) {
        return new Refusal(
                "ERR unknown command '%s': raft-lock serves locks and is not a cache; docs/integrations/redis.md lists its commands; %s"
                        .formatted(Words.excerpt(command), OTHER_KINDS));
    }

    boolean isByPolicy() {
        return String.valueOf(getMessage()).startsWith(POLICY);
    }

    boolean isDenial() {
        return String.valueOf(getMessage()).startsWith("NOPERM ");
    }

    boolean isTemporary() {
        return String.valueOf(getMessage()).startsWith("TRYAGAIN ");
    }

    Reply reply() {
        return new Reply.Failure(Words.encodeUtf8(String.valueOf(getMessage())));
    }
}
