package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSummary;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.User;

import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Lists of what one user may see. Valid during one read of the state.
 *
 * @param term in which this node leads
 */
record Listing(LockStateMachine state, User user, long term, long clockMillis) {
    /**
     * Holders, and waiters, of each lock in the wait graph. With the longest texts, one lock fits
     * into an answer.
     */
    private static final int MAX_PARTIES = 8;

    /**
     * Returns a page of locks. Its cursor names the term, as each node numbers its locks in its own
     * way.
     */
    Response locks(Request.ListLocks request) {
        String start = term + "-";
        long after = position(request.cursor(), start);
        if (after < 0) {
            return staleCursor();
        }
        Page<LockSummary> page = Page.ofLocks(request.most());
        OptionalLong next = state.inventory().locks(after, visible(request.prefix()), page::add);
        return new Response.Locks(clockMillis, page.items(), cursor(start, next));
    }

    Response waits(Request.DescribeWaits request) {
        Page<LockSummary> page = Page.ofLocks(Integer.MAX_VALUE);
        boolean isComplete =
                state.inventory().awaited(visible(request.prefix()), MAX_PARTIES, page::add);
        return new Response.Waits(clockMillis, page.items(), isComplete);
    }

    private Predicate<LockName> visible(String prefix) {
        return name ->
                name.value().startsWith(prefix) && user.may(Right.Action.INSPECT, name.value());
    }

    /** Returns a page of sessions: the user's own, or all if it may inspect all locks. */
    Response sessions(Request.ListSessions request, Function<SessionId, Long> silentMillis) {
        long after = position(request.cursor(), "");
        if (after < 0) {
            return staleCursor();
        }
        boolean seesAll = user.may(Right.Action.INSPECT, "");
        Predicate<SessionSummary> isHidden =
                session -> !seesAll && !session.user().equals(user.name());
        Page<SessionSummary> page = Page.ofSessions(request.most());
        OptionalLong next = state.inventory().sessions(after, silentMillis, isHidden.or(page::add));
        return new Response.Sessions(page.items(), cursor("", next));
    }

    private static String cursor(String start, OptionalLong position) {
        return position.isEmpty() ? "" : start + position.getAsLong();
    }

    /** Returns a negative number if the cursor is none that this leader has made. */
    private static long position(String cursor, String start) {
        if (cursor.isEmpty()) {
            return 0;
        }
        try {
            return cursor.startsWith(start) ? Long.parseLong(cursor.substring(start.length())) : -1;
        } catch (NumberFormatException madeUp) {
            return -1;
        }
    }

    private static Response staleCursor() {
        return new Response.Refused(
                ErrorCode.MALFORMED,
                "the cursor is not from a page of the present leader: begin the list again");
    }
}
