package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.RequestIds;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.List;

/**
 * The state of a session at one position of the log. The session's holds and waiting acquires are
 * stored in the records of the locks, not here.
 *
 * @param user the id of the user that opened the session
 * @param lastCommand the position of the last command that came from the session
 * @param deadlineMillis the cluster time at which the TTL ends, according to a {@link
 *     Command.CheckpointTtl}; 0 without a checkpoint
 * @param answeredUpTo the request number up to which the client has acknowledged all answers
 * @param answers the answers to the requests numbered above {@code answeredUpTo}, in ascending
 *     order
 * @param discardedIds the {@linkplain RequestIds request ids} whose answers were discarded, as a
 *     bit set. Bit 0 stands for the id of {@code answeredUpTo}
 * @param ending null unless an operator is ending the session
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
        List<Recall> recalls,
        BigInteger discardedIds,
        @Nullable Ending ending) {

    /** The outcome of the request with the given number. */
    public record Answer(long number, Outcome outcome) {}

    /** Replaces the secret with the id, which is just as unique. */
    SessionRecord withoutSecret() {
        return new SessionRecord(
                id,
                new SessionSecret(0, id.value()),
                ttlMillis,
                metadata,
                user,
                lastCommand,
                deadlineMillis,
                answeredUpTo,
                answers,
                recalls,
                discardedIds,
                ending);
    }

    /** Returns the name that identifies the session's client for quotas. */
    String clientName(Access access) {
        return Access.clientName(access.nameOf(user, ending), metadata);
    }
}
