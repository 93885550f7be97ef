package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

import java.util.List;
import java.util.Optional;

/**
 * A read-only view of the sessions' requests. Valid only while the caller keeps log entries from
 * being applied.
 */
public final class SessionRequests {
    private final Sessions sessions;

    SessionRequests(Sessions sessions) {
        this.sessions = sessions;
    }

    /**
     * Returns the acquire with this request number, if it is waiting for its lock or holding it.
     */
    public Optional<Claim> claim(SessionId id, long number) {
        return find(id).map(session -> session.claim(number));
    }

    /** Returns the recall of a current hold. */
    public Optional<Recall> recall(SessionId id, long number) {
        return find(id).map(session -> session.recalls().of(number));
    }

    /**
     * Returns the holds and waits, across all sessions, whose request number is at least {@code
     * number}.
     */
    public List<Claim> claimsFrom(long number) {
        return sessions.all().stream().flatMap(session -> session.claimsFrom(number)).toList();
    }

    /**
     * Whether the request number is unused, so that a command with it would be applied rather than
     * treated as a retry.
     */
    public boolean isUnused(SessionId id, long number) {
        return find(id).filter(session -> session.requests().answerTo(number) == null).isPresent();
    }

    /** Returns the request number up to which answers have been acknowledged and discarded. */
    public long answeredUpTo(SessionId id) {
        return find(id).map(session -> session.requests().answeredUpTo()).orElse(0L);
    }

    /** Returns sessions for which a {@link Command.DiscardAnswers} is likely to free memory. */
    public List<SessionId> withOldAnswers(int maxCount) {
        return sessions.withOldAnswers().stream().limit(maxCount).map(Session::id).toList();
    }

    private Optional<Session> find(SessionId id) {
        return Optional.ofNullable(sessions.find(id));
    }
}
