package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.PastHold;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.KeyChange;
import io.raftlock.chaos.ledger.Ledger;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.protocol.HoldRecord.Outcome;
import io.raftlock.protocol.LockMode;
import io.raftlock.server.lock.LogPosition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The records that a complete lock history has, according to the ledger. Immutable. */
final class HoldEnds {
    private final Ledger ledger;
    private final Set<Key> keys = new HashSet<>();
    private final Map<End, List<Set<Outcome>>> outcomes = new HashMap<>();

    private record Key(String lock, long token) {}

    /**
     * The end of a hold. Several holds of a shared lock can have the same.
     *
     * @param session 0 for a key or a reservation
     * @param position of the entry
     */
    record End(String lock, long token, long session, long position) {
        static End of(PastHold hold) {
            return new End(hold.lock(), hold.token(), hold.session(), hold.id().position());
        }
    }

    HoldEnds(Ledger ledger) {
        this.ledger = ledger;
        ledger.keyChanges().stream()
                .filter(change -> change.kind() == KeyChange.Kind.SET)
                .forEach(change -> keys.add(new Key(change.lock(), change.token())));
        ledger.holds().forEach((lock, holds) -> holds.forEach(held -> add(lock, held)));
        ledger.earlyHolds().values().stream()
                .flatMap(List::stream)
                .filter(held -> held.how() == EndReason.RELEASED)
                .forEach(held -> add(held.lock(), held));
    }

    /** Returns the outcomes that each hold may have, by its end. */
    Map<End, List<Set<Outcome>>> outcomes() {
        return outcomes;
    }

    /** To the ledger, a detached hold and its reservation are one hold. The history has two. */
    private void add(String lock, LoggedHold held) {
        if (held.claim().lock().mode().kind() == LockMode.Kind.LATCH) {
            return;
        }
        long detached = ledger.detachedAt(held.claim());
        boolean isDetached = detached != Long.MAX_VALUE;
        if (isDetached && !keys.contains(new Key(lock, held.token()))) {
            add(lock, held, held.session(), detached, Set.of(Outcome.DETACHED));
        }
        if (held.ended() != LoggedHold.NOT_ENDED) {
            long session = isDetached ? 0 : held.session();
            add(lock, held, session, held.ended(), outcomesOf(held, session != 0));
        }
    }

    private void add(String lock, LoggedHold held, long session, long at, Set<Outcome> possible) {
        long entry = LogPosition.of(new LogPosition(at).index(), 0).value();
        outcomes.computeIfAbsent(
                        new End(lock, held.token(), session, entry), any -> new ArrayList<>(1))
                .add(possible);
    }

    private Set<Outcome> outcomesOf(LoggedHold held, boolean hasSession) {
        if (held.how() != EndReason.SESSION_EXPIRED
                && ledger.forcesOf(held).stream()
                        .anyMatch(force -> force.position() > held.granted())) {
            return Set.of(Outcome.FORCED);
        }
        return switch (held.how()) {
            // The ledger does not know time limits, so a release may have come too late.
            case RELEASED ->
                    held.claim().lock().maxHoldMillis() == 0
                            ? Set.of(Outcome.RELEASED)
                            : Set.of(Outcome.RELEASED, Outcome.TIME_LIMIT);
            case CANCELLED -> Set.of(Outcome.CANCELLED);
            case SESSION_EXPIRED -> Set.of(Outcome.SESSION_EXPIRED);
            // Nor does it know why a client closed its session.
            case SESSION_CLOSED -> Set.of(Outcome.SESSION_CLOSED, Outcome.GAVE_UP);
            case MAX_HOLD -> Set.of(hasSession ? Outcome.TIME_LIMIT : Outcome.EXPIRED);
            case FORCED, DELETED -> Set.of(Outcome.FORCED);
            case TAKEN_UP -> Set.of(Outcome.TAKEN_UP);
            case NONE, GRANTED, OVERSIZED, REFUSED ->
                    throw new IllegalArgumentException(held + " cannot end as " + held.how());
        };
    }
}
