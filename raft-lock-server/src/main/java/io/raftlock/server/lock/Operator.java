package io.raftlock.server.lock;

/**
 * Who has ended a hold or a session by force, and why.
 *
 * @param name empty if the log does not say
 */
public record Operator(String name, String reason) {

    static final Operator UNKNOWN = new Operator("", "");
}
