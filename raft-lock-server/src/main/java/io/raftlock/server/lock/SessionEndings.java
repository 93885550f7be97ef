package io.raftlock.server.lock;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.UserChange;

import java.util.ArrayList;
import java.util.List;

/**
 * Applies the commands with which an operator ends sessions. Owned by the state machine.
 *
 * <p>Such a session is first marked as <i>ending</i>, and its client is told. It can then only
 * release, cancel and close. It keeps its holds until it closes or expires, and at most until a
 * deadline that nothing postpones: the {@linkplain PendingDeadlines end of its lease}, or that of a
 * grace period. Waits with a ticket stay too, because their callers may be using the lock.
 */
final class SessionEndings {

    private final Sessions sessions;
    private final SessionCommands sessionCommands;
    private final Access access;
    private final Claims claims;
    private final PendingDeadlines pendingDeadlines;
    private final Rules rules;

    private List<Notice> notices = List.of();

    SessionEndings(
            Sessions sessions,
            SessionCommands sessionCommands,
            Access access,
            Claims claims,
            PendingDeadlines pendingDeadlines,
            Rules rules) {
        this.sessions = sessions;
        this.sessionCommands = sessionCommands;
        this.access = access;
        this.claims = claims;
        this.pendingDeadlines = pendingDeadlines;
        this.rules = rules;
    }

    /** Prepares for the next log entry. Its commands append their notices to the given list. */
    void begin(List<Notice> notices) {
        this.notices = notices;
    }

    Outcome endSession(LogPosition position, Command.EndSession end, Operator operator) {
        if (!RequestBounds.isGracePeriod(end.graceMillis())) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        Session session = sessions.find(end.session());
        if (session == null) {
            return new Outcome.Refused(ErrorCode.SESSION_EXPIRED);
        }

        mark(position, List.of(session), session.userName(access), end.graceMillis(), operator);
        return new Outcome.SessionClosed();
    }

    /**
     * Applies a user change. Removing a user or renewing its secret invalidates the user's id, and
     * therefore ends the user's sessions.
     */
    Outcome changeUser(LogPosition position, Command.ChangeUser command, Operator operator) {
        if (!RequestBounds.isGracePeriod(command.graceMillis())) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }

        UserChange change = command.change();
        User oldUser = access.find(change.name());
        Outcome outcome =
                access.change(claims.tokenAt(position), change, sessions.size() > 0, rules);
        if (change instanceof UserChange.Revoke) {
            List<Session> userSessions =
                    oldUser == null ? List.of() : sessions.ofUser(oldUser.id());
            claims.denyWaits(position, access, rules.isLegacy() ? sessions.all() : userSessions);
        } else if (oldUser != null && access.find(oldUser.id()) == null) {
            List<Session> userSessions = sessions.ofUser(oldUser.id());
            if (rules.waitsForRemovedUsers()) {
                mark(position, userSessions, oldUser.name(), command.graceMillis(), operator);
            } else {
                claims.reports().recordRemovedUser(oldUser);
                sessionCommands.end(position, userSessions, EndReason.SESSION_CLOSED);
            }
        }

        boolean mayHasten =
                command.graceMillis() != Request.ForceRelease.UNTIL_HEARD
                        && (oldUser == null
                                ? change instanceof UserChange.Remove
                                : access.find(oldUser.id()) == null);
        return mayHasten && hasten(position, command, operator) ? new Outcome.Done() : outcome;
    }

    /**
     * Applies the grace period to the sessions that an earlier command for a user of this name has
     * marked. Returns whether there are any.
     */
    private boolean hasten(LogPosition position, Command.ChangeUser command, Operator operator) {
        String name = command.change().name();
        List<Session> ending =
                sessions.endings()
                        .filter(session -> session.userName(access).equals(name))
                        .toList();
        mark(position, ending, name, command.graceMillis(), operator);
        return !ending.isEmpty();
    }

    /** Marks the sessions as ending, and ends those that nobody can be relying on. */
    private void mark(
            LogPosition position,
            List<Session> marked,
            String userName,
            long graceMillis,
            Operator operator) {
        claims.endWaitsWithoutTickets(position, marked);

        List<Session> idle = new ArrayList<>();
        for (Session session : marked) {
            if (session.holdCount() == 0 && session.waitCount() == 0) {
                idle.add(session);
                continue;
            }

            Ending ending = session.ending();
            if (ending == null) {
                ending = new Ending(userName, operator, position.index(), 0);
                pendingDeadlines.add(
                        position.index(), session.id(), PendingDeadlines.WHOLE_SESSION);
                notices.add(new Notice.SessionEnding(session.id()));
            }
            if (graceMillis != Request.ForceRelease.UNTIL_HEARD) {
                ending = ending.endingBy(deadlineAfter(graceMillis), operator);
            }
            sessions.setEnding(session, ending.orReasonOf(operator));
        }
        sessionCommands.end(position, idle, EndReason.SESSION_CLOSED);
    }

    /** Ends the session one lease from now at the latest; see {@link PendingDeadlines}. */
    void startDeadline(Session session) {
        Ending ending = session.ending();
        if (ending != null) {
            sessions.setEnding(
                    session,
                    ending.withoutPendingDeadline().endingBy(deadlineAfter(session.ttlMillis())));
        }
    }

    private long deadlineAfter(long millis) {
        return claims.clockMillis() + millis + ProtocolLimits.FORCED_STOP_MILLIS;
    }

    /** Ends as many of the sessions whose deadline has passed as the budget allows. */
    void endOverdue(LogPosition position, WorkBudget budget) {
        if (sessions.hasOverdueEnding(claims.clockMillis())) {
            List<Session> overdue =
                    sessions.overdueEndings(claims.clockMillis())
                            .takeWhile(session -> budget.tryCharge(1 + session.holdCount()))
                            .toList();
            sessionCommands.end(position, overdue, EndReason.SESSION_CLOSED);
        }
    }
}
