package io.raftlock.server.session;

import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** A timer for each open session, in {@link LeaderTime}. Owned by the tick thread. */
final class SessionTimers {
    /**
     * The schedule for checking whether a session needs a {@linkplain TtlCheckpoints TTL
     * checkpoint} or has expired.
     *
     * @param sinceNanos when this leader started tracking the session
     * @param minDeadlineNanos the earliest expiry, even if the session sends nothing
     * @param dueNanos the time of the next check
     */
    record Timer(
            SessionId session,
            long ttlNanos,
            long sinceNanos,
            long minDeadlineNanos,
            long dueNanos) {
        Timer dueAt(long nanos) {
            return new Timer(session, ttlNanos, sinceNanos, minDeadlineNanos, nanos);
        }
    }

    private final Map<SessionId, Timer> bySession = new HashMap<>();

    // Monotonic times are compared by their difference: they may overflow.
    private final TreeSet<Timer> byDueTime =
            new TreeSet<>(
                    Comparator.comparing(Timer::dueNanos, (a, b) -> Long.signum(a - b))
                            .thenComparingLong(timer -> timer.session().value()));

    boolean isEmpty() {
        return bySession.isEmpty();
    }

    /** Sets a session's timer, replacing any previous one. */
    void set(Timer timer) {
        remove(timer.session());
        bySession.put(timer.session(), timer);
        byDueTime.add(timer);
    }

    void remove(SessionId session) {
        Timer removed = bySession.remove(session);
        if (removed != null) {
            byDueTime.remove(removed);
        }
    }

    /** Returns the timer that is due first, or null if none is due yet. */
    @Nullable Timer firstDue(long leaderNanos) {
        Timer first = byDueTime.isEmpty() ? null : byDueTime.first();
        return first != null && first.dueNanos() - leaderNanos <= 0 ? first : null;
    }
}
