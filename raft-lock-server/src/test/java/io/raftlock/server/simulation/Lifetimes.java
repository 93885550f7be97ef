package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshot;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * How long sessions and holds live at one node, in true time, which only the simulation knows: not
 * too short, and not too long.
 */
final class Lifetimes {
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(2_600);
    private static final long LONGEST_GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How long a frame may lie in a socket while the node's other threads run. */
    private static final long READ_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Timeline timeline;
    private final Map<SessionId, Long> arrivals = new HashMap<>();

    private final Map<SessionId, Gap> gaps = new HashMap<>();
    private long leadsSinceNanos;
    private Set<SessionId> silentWhenTakenOver = Set.of();
    private long disturbedUntilNanos;

    /** A silence that was longer than {@link #READ_NANOS}. */
    private record Gap(long fromNanos, long untilNanos) {}

    Lifetimes(Timeline timeline) {
        this.timeline = timeline;
    }

    /** What a new leader gives a session with a checkpoint at least. */
    static long graceNanos(long ttlNanos) {
        return Math.min(LONGEST_GRACE_NANOS, ttlNanos / 4);
    }

    /** Returns the TTLs of the sessions that have a checkpoint, in milliseconds. */
    static Map<SessionId, Long> silentSessions(Snapshot state) {
        Map<SessionId, Long> silent = new HashMap<>();
        for (SessionRecord session : state.sessions()) {
            if (session.deadlineMillis() != 0) {
                silent.put(session.id(), session.ttlMillis());
            }
        }
        return silent;
    }

    /** Something of the session has reached the machine. */
    void arrived(SessionId session) {
        long now = timeline.nowNanos();
        Long before = arrivals.put(session, now);
        if (before != null && now - before > READ_NANOS) {
            gaps.put(session, new Gap(before, now));
        }
    }

    void leads(Snapshot state) {
        leadsSinceNanos = timeline.nowNanos();
        silentWhenTakenOver = silentSessions(state).keySet();
    }

    void disturbedFor(long nanos) {
        disturbedUntilNanos = Math.max(disturbedUntilNanos, timeline.nowNanos() + nanos);
    }

    /**
     * A session is ended only if nothing of it has come for its whole TTL, or for the grace that it
     * got as one that was silent before.
     */
    void checkSilence(SessionId session, long ttlMillis) {
        long heard = arrivals.getOrDefault(session, 0L);
        long since = Math.max(leadsSinceNanos, heard);
        long ttl = TimeUnit.MILLISECONDS.toNanos(ttlMillis);
        boolean wasSilent = silentWhenTakenOver.contains(session) && heard < leadsSinceNanos;
        long given = wasSilent ? graceNanos(ttl) : ttl;
        long silent = timeline.nowNanos() - since;
        // A frame that comes after the whole TTL may still be unread when the ticker decides.
        Gap gap = gaps.getOrDefault(session, new Gap(0, 0));
        boolean cameTooLate =
                timeline.nowNanos() - gap.untilNanos <= READ_NANOS
                        && gap.untilNanos - Math.max(leadsSinceNanos, gap.fromNanos) >= ttl * 0.985;
        require(
                cameTooLate || silent >= given * 0.985 - READ_NANOS,
                "session %s is to expire after %d ms of silence",
                session,
                TimeUnit.NANOSECONDS.toMillis(silent));
    }

    /** While a leader works, silent sessions and leases that ran out end. */
    void checkNobodyOutlivesItsTime(Snapshot state, long clockMillis, long othersCalmSinceNanos) {
        long now = timeline.nowNanos();
        long calmSince =
                Math.max(Math.max(leadsSinceNanos, disturbedUntilNanos), othersCalmSinceNanos);
        for (SessionRecord open : state.sessions()) {
            long since = Math.max(calmSince, arrivals.getOrDefault(open.id(), 0L));
            long ttl = TimeUnit.MILLISECONDS.toNanos(open.ttlMillis());
            require(
                    now - since <= ttl * 1.015 + GRACE_NANOS,
                    "session %s outlives its TTL by %d ms",
                    open.id(),
                    TimeUnit.NANOSECONDS.toMillis(now - since - ttl));
        }
        long overdue = clockMillis - TimeUnit.NANOSECONDS.toMillis(GRACE_NANOS);
        for (LockRecord lock : state.locks()) {
            for (Grant hold : lock.holds()) {
                long deadline = hold.deadlineMillis();

                require(
                        deadline == 0 || deadline > overdue || now - calmSince < GRACE_NANOS,
                        "the hold of %s outlives its lease",
                        lock.name());
            }
        }
    }
}
