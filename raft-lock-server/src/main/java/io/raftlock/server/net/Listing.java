package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSummary;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Inventory;
import io.raftlock.server.lock.LockScan;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;

import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Builds the lists of locks, sessions and stored entries that are visible to one user.
 *
 * @param waitingSinceMillis returns when a wait began; see {@link Inventory#withWaitTimes}
 * @param readNanosObserver receives the duration of each read of the state
 */
record Listing(
        ReplicatedLog log,
        User user,
        long clockMillis,
        ToLongFunction<Claim> waitingSinceMillis,
        LongConsumer readNanosObserver) {
    /**
     * The maximum number of holders, and of waiters, per lock in the wait graph. With this limit,
     * one lock fits in a response even if all its strings have the maximum length.
     */
    private static final int MAX_HOLDERS_OR_WAITERS = 8;

    /**
     * Returns a page of locks. The cursor includes the Raft term, because a scan position is valid
     * only on the leader that issued it.
     */
    Response locks(Request.ListLocks request) {
        String cursorPrefix = log.leadership().term() + "-";
        long startAfter = position(request.cursor(), cursorPrefix);
        if (startAfter < 0) {
            return staleCursor();
        }

        Page<LockSummary> page = Page.ofLocks(request.most());
        OptionalLong next =
                LockScan.read(startAfter, this::visit)
                        .offer(visibleWithPrefix(request.prefix()), page::add);
        return new Response.Locks(clockMillis, page.items(), cursor(cursorPrefix, next));
    }

    /** Returns the locks that have waiters, longest queue first. */
    Response waits(Request.DescribeWaits request) {
        Page<LockSummary> page = Page.ofLocks(Integer.MAX_VALUE);
        Predicate<LockName> isVisible = visibleWithPrefix(request.prefix());

        boolean isComplete =
                read(inventory -> inventory.awaited(isVisible, MAX_HOLDERS_OR_WAITERS, page::add));
        return new Response.Waits(clockMillis, page.items(), isComplete);
    }

    Response locksOfSession(SessionId session) {
        Page<LockSummary> page = Page.ofLocks(Integer.MAX_VALUE);
        boolean isComplete =
                read(inventory -> inventory.locksOf(session, visibleWithPrefix(""), page::add));
        return new Response.Waits(clockMillis, page.items(), isComplete);
    }

    /** Returns a page of stored entries: latches, resized semaphores and reservations. */
    Response stored(Request.ListStored request) {

        StoredScan scan = new StoredScan(request.most());
        String cursor =
                scan.run(
                        user,
                        request.prefix(),
                        request.cursor(),
                        startAfter -> read(inventory -> inventory.stored(startAfter, scan::offer)));
        return new Response.Stored(clockMillis, scan.entries(), cursor);
    }

    private Predicate<LockName> visibleWithPrefix(String prefix) {
        return name ->
                name.value().startsWith(prefix) && user.may(Right.Action.INSPECT, name.value());
    }

    /**
     * Returns a page of sessions: the user's own, or all sessions if the user may inspect all
     * locks.
     */
    Response sessions(Request.ListSessions request, Function<SessionId, Long> silentMillis) {
        long startAfter = position(request.cursor(), "");
        if (startAfter < 0) {
            return staleCursor();
        }
        boolean mayInspectAll = user.may(Right.Action.INSPECT, "");
        Predicate<SessionSummary> isHidden =
                session -> !mayInspectAll && !session.user().equals(user.name());

        Page<SessionSummary> page = Page.ofSessions(request.most());
        // Skips hidden sessions, and returns false only when the page is full.
        Predicate<SessionSummary> addToPage = isHidden.or(page::add);
        OptionalLong next =
                read(inventory -> inventory.sessions(startAfter, silentMillis, addToPage));
        return new Response.Sessions(page.items(), cursor("", next));
    }

    private void visit(Consumer<Inventory> reader) {
        read(
                inventory -> {
                    reader.accept(inventory);
                    return true;
                });
    }

    private <T> T read(Function<Inventory, T> reader) {
        return log.read(
                state -> {
                    long startNanos = System.nanoTime();
                    T result = reader.apply(state.inventory().withWaitTimes(waitingSinceMillis));
                    readNanosObserver.accept(System.nanoTime() - startNanos);
                    return result;
                });
    }

    private static String cursor(String cursorPrefix, OptionalLong position) {
        return position.isEmpty() ? "" : cursorPrefix + position.getAsLong();
    }

    /**
     * Returns the cursor's position, which is 0 for an empty cursor, or a negative number if the
     * cursor is malformed or lacks the prefix.
     */
    private static long position(String cursor, String cursorPrefix) {
        if (cursor.isEmpty()) {
            return 0;
        }
        try {
            return cursor.startsWith(cursorPrefix)
                    ? Long.parseLong(cursor.substring(cursorPrefix.length()))
                    : -1;
        } catch (NumberFormatException malformed) {
            return -1;
        }
    }

    private static Response staleCursor() {
        return new Response.Refused(
                ErrorCode.MALFORMED,
                "the cursor is not from the current leader: start the listing again");
    }
}
