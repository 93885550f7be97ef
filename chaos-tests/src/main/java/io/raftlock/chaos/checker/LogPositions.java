package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Event.Returned;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.NumberedCommand;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.server.lock.Outcome;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds the position in the log at which each call took effect. A grant can be later than its
 * request. A release or a refusal is at the position of its request.
 */
final class LogPositions {
    /**
     * A call with its position.
     *
     * @param settledNanos when a client first knew of the effect, or {@code Long.MAX_VALUE}
     */
    record Placed(Operation call, long position, long settledNanos) {}

    private final Evidence evidence;
    private final Map<Release, List<Operation>> releases = new HashMap<>();
    private final List<Placed> placed = new ArrayList<>();

    /** The session and number are those of the acquire, or 0 if the log does not have it. */
    private record Release(String lock, long token, long session, long number) {}

    private LogPositions(Evidence evidence) {
        this.evidence = evidence;
    }

    /** Returns all calls that took effect in the log, in order of position. */
    static List<Placed> of(Evidence evidence) {
        LogPositions places = new LogPositions(evidence);
        evidence.history().operations().forEach(places::place);
        places.releases.forEach(places::placeRelease);
        places.placed.sort(Comparator.comparingLong(Placed::position));
        return places.placed;
    }

    private void place(Operation call) {
        if (call.isAcquire()) {
            for (LoggedHold held : evidence.holdsOf(call)) {
                // A caller may get its ticket before the grant, but not before its wait is in the
                // log.
                boolean mayBeEarly = held.isMarked() && held.token() < held.granted();
                placed.add(
                        new Placed(
                                call, held.granted(), mayBeEarly ? Long.MAX_VALUE : settled(call)));
                if (mayBeEarly) {
                    placeWait(call, held);
                }
            }
            // A timed call may have been refused, or abandoned before that.
            if (saysTaken(call) && call.action() != Action.TIMED_LOCK) {
                placeRefusal(call, ErrorCode.NOT_AVAILABLE);
            }
        } else if (call.changesKey()) {
            evidence.changesOf(call)
                    .forEach(
                            change ->
                                    placed.add(new Placed(call, change.position(), settled(call))));
        } else if (saysNotHeld(call)) {
            placeRefusal(call, ErrorCode.NOT_HOLDER);
        } else if (call.isRelease()) {
            releases.computeIfAbsent(release(call), key -> new ArrayList<>()).add(call);
        }
    }

    private void placeWait(Operation call, LoggedHold held) {
        List<NumberedCommand> requests =
                evidence.ledger().acquiresOf(call.call()).stream()
                        .filter(request -> request.number() == held.number())
                        .toList();
        Long position = first(requests, Outcome.Queued.class::isInstance);
        if (position != null) {
            placed.add(new Placed(call, position, settled(call)));
        }
    }

    private Release release(Operation call) {
        LoggedHold held = evidence.releasedBy(call);
        return held == null
                ? new Release(call.lock(), call.token(), 0, 0)
                : new Release(call.lock(), call.token(), held.session(), held.number());
    }

    private void placeRefusal(Operation call, ErrorCode code) {
        Long position = refusal(call, code, evidence);
        Returned returned = call.returned();
        if (position != null && returned != null) {
            placed.add(new Placed(call, position, returned.atNanos()));
        }
    }

    /**
     * Whether the cluster answered that the lock was taken. A call also fails if its client finds
     * no leader. Then the request may still reach the log later.
     */
    static boolean saysTaken(Operation call) {
        return call.result() == Result.FAIL && !call.detail().endsWith("Exception");
    }

    /**
     * Whether the cluster answered that the lock was not held, however the client reported this.
     */
    static boolean saysNotHeld(Operation call) {
        return call.action() == Action.RELEASE
                && (call.result() == Result.FAIL
                        || call.detail().contains("NOT_HOLDER")
                        || call.detail().contains("NO_LONGER_HELD"));
    }

    private long settled(Operation call) {
        return evidence.history().settledNanos(call);
    }

    /** After reentries the last release frees the lock. */
    private void placeRelease(Release release, List<Operation> calls) {
        Operation last = calls.get(calls.size() - 1);
        Long position = release.session == 0 ? null : effectOfRelease(last, evidence);
        if (position != null) {
            placed.add(new Placed(last, position, settled(last)));
        }
    }

    /** Returns the position at which the hold that a call releases was released, or null. */
    static @Nullable Long released(Operation call, Evidence evidence) {
        return first(evidence.requestsOf(call), outcome -> outcome instanceof Outcome.Released);
    }

    /**
     * Returns the position at which a release took effect, or null. If the client is closed during
     * the call, closing the session frees the lock instead, and the call succeeds.
     */
    static @Nullable Long effectOfRelease(Operation call, Evidence evidence) {
        Long released = released(call, evidence);
        if (released != null || call.action() != Action.RELEASE || !call.isOk()) {
            return released;
        }
        LoggedHold held = evidence.releasedBy(call);
        return held != null && held.how() == EndReason.SESSION_CLOSED ? held.ended() : null;
    }

    /** Returns the position at which a call's request was refused with a certain code, or null. */
    static @Nullable Long refusal(Operation call, ErrorCode code, Evidence evidence) {
        List<NumberedCommand> requests =
                call.isAcquire()
                        ? evidence.ledger().acquiresOf(call.call())
                        : evidence.requestsOf(call);
        return first(requests, new Outcome.Refused(code)::equals);
    }

    private static @Nullable Long first(List<NumberedCommand> requests, Predicate<Outcome> which) {
        return requests.stream()
                .flatMap(request -> request.applications().stream())
                .filter(application -> which.test(application.outcome()))
                .map(NumberedCommand.Application::position)
                .min(Long::compare)
                .orElse(null);
    }
}
