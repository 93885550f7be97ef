package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import java.util.List;

/**
 * A session at one position of the log. What it holds and waits for is in the locks' records.
 *
 * @param user id of the user that opened it
 * @param lastCommand position of the last command that came from the session
 * @param deadlineMillis when the TTL ends on the cluster clock, by its checkpoint; 0 without one
 * @param answeredUpTo the client has the answers of its requests up to this number
 * @param answers to the requests above that number, in the order of their numbers
 */
public record SessionRecord(
        SessionId id,
        SessionSecret secret,
        long ttlMillis,
        ClientMetadata metadata,
        long user,
        long lastCommand,
        long deadlineMillis,
        long answeredUpTo,
        List<Answer> answers,
        List<Recall> recalls) {

    /** Makes the record of a session whose client has shown no credentials. */
    public SessionRecord(
            SessionId id,
            SessionSecret secret,
            long ttlMillis,
            ClientMetadata metadata,
            long lastCommand,
            long deadlineMillis,
            long answeredUpTo,
            List<Answer> answers) {
        this(
                id,
                secret,
                ttlMillis,
                metadata,
                User.ANYONE.id(),
                lastCommand,
                deadlineMillis,
                answeredUpTo,
                answers,
                List.of());
    }

    /** The outcome of the request with that number. */
    public record Answer(long number, Outcome outcome) {}
}
