package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.ledger.LoggedHold;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the times at which recalls reached their clients. Clients do not report recalls, so this
 * concludes when one must have been there:
 *
 * <ul>
 *   <li>on an undisturbed connection, before the answer from any later entry of the log;
 *   <li>if the push was lost, with a keep-alive: a session that lives two TTLs without faults has
 *       had several.
 * </ul>
 */
final class RecallArrivals {
    private static final int TTLS_ALLOWED = 2;

    private final Evidence evidence;
    private final PositionTimes times;

    /** When each session knew of its grants, by their positions. */
    private final Map<Long, NavigableMap<Long, Long>> answers = new HashMap<>();

    /** Signs that connections may have changed without a fault. */
    private final TreeSet<Long> unrest = new TreeSet<>();

    RecallArrivals(Evidence evidence) {
        this.evidence = evidence;
        times = new PositionTimes(LogPositions.of(evidence));
        RunHistory history = evidence.history();
        for (Operation call : history.operations()) {
            LoggedHold held =
                    call.isGranted() ? evidence.ledger().hold(call.lock(), call.token()) : null;
            if (held != null) {
                answersOf(held).put(held.granted(), call.returnedNanos());
            }
        }
        history.all(Event.SessionSeen.class)
                .filter(seen -> seen.state().equals("SUSPECT"))
                .forEach(seen -> unrest.add(seen.atNanos()));
        long term = 0;
        for (Event.NodeSeen seen :
                history.all(Event.NodeSeen.class)
                        .filter(each -> each.role().equals("LEADER"))
                        .toList()) {
            if (term != 0 && seen.term() > term) {
                unrest.add(seen.atNanos());
            }
            term = Math.max(term, seen.term());
        }
    }

    private NavigableMap<Long, Long> answersOf(LoggedHold held) {
        return answers.computeIfAbsent(held.session(), any -> new TreeMap<>());
    }

    /** Returns the time by which the client knew of the recall of a recalled hold. */
    long latestNanos(LoggedHold held) {
        long position = evidence.ledger().recalled(held).orElseThrow();
        long ttlNanos =
                TimeUnit.MILLISECONDS.toNanos(
                        Objects.requireNonNull(evidence.ledger().sessions().get(held.session()))
                                .ttlMillis());
        long applied = times.appliedByNanos(position);
        if (applied == Operation.NEVER) {
            return applied;
        }
        long repeated = afterCalm(applied, TTLS_ALLOWED * ttlNanos);
        Map.Entry<Long, Long> answer = answersOf(held).higherEntry(position);
        return answer != null && isUndisturbed(applied, answer.getValue(), ttlNanos)
                ? Math.min(repeated, answer.getValue())
                : repeated;
    }

    /** Returns when that much time has first passed without a fault. */
    private long afterCalm(long fromNanos, long nanos) {
        long since = fromNanos;
        for (FaultInterval fault : evidence.history().faults()) {
            if (fault.touches(since, since + nanos)) {
                since = Math.min(fault.endedNanos(), evidence.history().endNanos());
            }
        }
        return since + nanos;
    }

    private boolean isUndisturbed(long appliedNanos, long answeredNanos, long ttlNanos) {
        long from = Math.min(appliedNanos, answeredNanos) - ttlNanos;
        return unrest.subSet(from, answeredNanos + ttlNanos).isEmpty()
                && evidence.history().faults().stream()
                        .noneMatch(
                                fault -> fault.touches(from - relayedNanos(fault), answeredNanos));
    }

    /**
     * Returns how long after a fault a client may still move from a relay back to the leader. Its
     * pauses between dials have grown with the fault.
     */
    private static long relayedNanos(FaultInterval fault) {
        return fault.kind().equals("UNREACHABLE") && fault.ended() != null
                ? fault.endedNanos() - fault.beganNanos()
                : 0;
    }
}
