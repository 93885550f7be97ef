package io.raftlock.server.lock;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.SessionId;

import java.util.List;

/** Applies the commands that open, checkpoint and end sessions. Owned by the state machine. */
final class SessionCommands {
    private final Sessions sessions;
    private final Access access;
    private final Quotas quotas;
    private final Claims claims;

    /**
     * Derives session and user ids from log positions. After a restore from a backup, it adds an
     * offset so that new ids exceed all earlier ones.
     */
    private final Epoch epoch;

    private long clockMillis;
    private List<Notice> notices = List.of();

    SessionCommands(Sessions sessions, Access access, Quotas quotas, Claims claims, Epoch epoch) {
        this.sessions = sessions;
        this.access = access;
        this.quotas = quotas;
        this.claims = claims;
        this.epoch = epoch;
    }

    /** Prepares for the next log entry. Its commands append their notices to the given list. */
    void begin(long clockMillis, List<Notice> notices) {
        this.clockMillis = clockMillis;
        this.notices = notices;
    }

    Outcome openSession(LogPosition position, Command.OpenSession open, boolean isInGracePeriod) {
        Session existing = sessions.find(open.secret());
        if (existing != null && existing.isEnding()) {
            return Ending.REFUSAL;
        }
        if (existing != null) {
            sessions.touch(existing, position);
            return new Outcome.SessionOpened(existing.id(), existing.ttlMillis());
        }
        if (open.ttlMillis() < ProtocolLimits.MIN_SESSION_TTL_MILLIS
                || open.ttlMillis() > ProtocolLimits.MAX_SESSION_TTL_MILLIS) {
            return new Outcome.Refused(ErrorCode.INVALID_TTL);
        }
        if (access.find(open.user()) == null) {
            // The user was removed, or its secret renewed, while the command was in flight.
            return new Outcome.Refused(ErrorCode.DENIED);
        }
        if (isInGracePeriod) {
            return new Outcome.Refused(ErrorCode.BUSY);
        }
        if (sessions.isFull()) {
            return new Outcome.Refused(ErrorCode.TOO_MANY_SESSIONS);
        }
        String client = access.clientName(open.user(), open.metadata());
        Outcome quotaRefusal = quotas.refusalForSession(client);
        if (quotaRefusal != null) {
            return quotaRefusal;
        }
        Session session =
                new Session(
                        new SessionId(epoch.numberAt(position)),
                        position,
                        open,
                        sessions.countNewSession(client),
                        sessions.blockedOwners());
        sessions.add(session);
        epoch.recordLease(session.ttlMillis());
        notices.add(new Notice.SessionStarted(session.id(), session.ttlMillis(), open.metadata()));
        return new Outcome.SessionOpened(session.id(), session.ttlMillis());
    }

    Outcome closeSession(LogPosition position, Command.CloseSession close) {
        Session session = sessions.find(close.session());
        if (session == null) {
            return new Outcome.SessionClosed();
        }
        if (!session.secret().equals(close.secret())) {
            return new Outcome.Refused(ErrorCode.DENIED);
        }
        end(position, List.of(session), EndReason.SESSION_CLOSED);
        return new Outcome.SessionClosed();
    }

    /**
     * Expires the session. The command is stale, and has no effect, if the session has ended or has
     * had another command applied since the leader proposed the expiry.
     */
    Outcome expireSession(LogPosition position, Command.ExpireSession expire) {
        Session session = sessions.find(expire.session());
        if (session == null || session.lastCommand() != expire.lastCommand()) {
            return new Outcome.Overtaken();
        }
        end(
                position,
                List.of(session),
                session.isEnding() ? EndReason.SESSION_CLOSED : EndReason.SESSION_EXPIRED);
        return new Outcome.Done();
    }

    /**
     * Records when a silent session's TTL ends, so that a new leader does not restart the TTL in
     * full.
     */
    Outcome checkpointTtl(Command.CheckpointTtl checkpoint) {
        Session session = sessions.find(checkpoint.session());
        if (session == null
                || session.lastCommand() != checkpoint.lastCommand()
                || session.hasCheckpoint()) {
            return new Outcome.Overtaken();
        }
        long silentMillis = checkpoint.silentMillis();
        if (silentMillis < 0 || silentMillis > session.ttlMillis()) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        // The leader measured silentMillis before it timestamped this entry, so the deadline can
        // be late but never early.
        sessions.checkpoint(session, clockMillis - silentMillis + session.ttlMillis());
        return new Outcome.Done();
    }

    Outcome resetTtl(LogPosition position, Command.ResetTtl reset) {
        Session session = sessions.find(reset.session());
        if (session == null) {
            return new Outcome.Overtaken();
        }
        sessions.touch(session, position);
        return new Outcome.Done();
    }

    /** Ends the sessions together, with all their holds and waits. */
    void end(LogPosition position, List<Session> endedSessions, EndReason reason) {
        claims.endAll(
                position,
                endedSessions,
                reason == EndReason.SESSION_EXPIRED
                        ? HoldRecord.Outcome.SESSION_EXPIRED
                        : HoldRecord.Outcome.SESSION_CLOSED);
        for (Session session : endedSessions) {
            sessions.remove(session);
            notices.add(new Notice.SessionEnded(session.id(), reason));
        }
    }

    /**
     * Restarts the restore grace period. Once a session is open, the cluster is already serving, so
     * it is too late to protect holders from before the restore, and the command is refused.
     */
    Outcome restartGrace(LogPosition position, Command.RestartGrace restart) {
        if (!epoch.isRestored() || sessions.size() > 0) {
            return new Outcome.Refused(ErrorCode.CHANGE_REFUSED);
        }
        epoch.restart(position, clockMillis, restart);
        return new Outcome.Done();
    }
}
