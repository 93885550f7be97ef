package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Returned;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.KeyChange;
import io.raftlock.chaos.ledger.Ledger;
import io.raftlock.chaos.ledger.LoggedHold;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A Redis reply that changes nothing describes its key at some time during the call. That is after
 * all positions that were acknowledged when the call began, and before those of all later calls.
 */
final class KeyReplyCheck extends Check {

    /** A name as Redis clients see it. The value is as in the result of a GET_KEY. */
    private record State(long value, long token, boolean isOfJava) {
        static final State FREE = new State(0, 0, false);
        static final State OF_JAVA = new State(Returned.OTHER_HOLDER, 0, true);

        /** Granted to a node for a client that waits, or revoked. */
        static final State NO_KEY = new State(Returned.OTHER_HOLDER, 0, false);
    }

    KeyReplyCheck() {
        super(
                27,
                "Redis replies",
                "each value, token, nil and 0 describes the key at some time during the call",
                "replies without an effect");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        PositionTimes times = new PositionTimes(LogPositions.of(evidence));
        Map<String, NavigableMap<Long, State>> states = new HashMap<>();
        for (Operation call : evidence.history().operations()) {
            Predicate<State> fits = claimOf(call);
            if (fits == null) {
                continue;
            }
            findings.examined();
            NavigableMap<Long, State> ofLock =
                    states.computeIfAbsent(call.lock(), lock -> states(lock, evidence));
            long from = times.lastKnownAt(call.invokedNanos());
            long to = times.firstAskedAfter(call.returnedNanos());
            if (between(ofLock, from, to).stream().noneMatch(fits)) {
                findings.add(
                        "%s got the reply %s, which fits no position from %d to %d"
                                .formatted(
                                        call, call.isOk() ? call.token() : call.detail(), from, to),
                        call.returnedNanos(),
                        call.call());
            }
        }
    }

    /**
     * Counts the nils for an acquire that only a hold of a Java client explains. Most of them are
     * answered from a read, so the log does not have them.
     */
    static long blockedByJava(Evidence evidence) {
        PositionTimes times = new PositionTimes(LogPositions.of(evidence));
        Map<String, NavigableMap<Long, State>> states = new HashMap<>();
        long blocked = 0;
        for (Operation call : evidence.history().operations()) {
            if (call.setsKey() && call.isDeclined()) {
                Collection<State> possible =
                        between(
                                states.computeIfAbsent(call.lock(), lock -> states(lock, evidence)),
                                times.lastKnownAt(call.invokedNanos()),
                                times.firstAskedAfter(call.returnedNanos()));
                if (possible.contains(State.OF_JAVA)
                        && possible.stream()
                                .allMatch(state -> state.isOfJava || state.value == 0)) {
                    blocked++;
                }
            }
        }
        return blocked;
    }

    /** Returns what the reply says about the key, or null if it is not for this check. */
    private static @Nullable Predicate<State> claimOf(Operation call) {
        long value = call.invoked().token();
        if (call.isOk() && call.action() == Action.GET_KEY) {
            return state -> state.value == call.token();
        }
        if (call.isOk() && call.action() == Action.GET_TOKEN) {
            return state -> state.value == value && state.token == call.token();
        }
        if (!call.isDeclined()) {
            return null;
        }
        return call.setsKey() ? state -> !state.equals(State.FREE) : state -> state.value != value;
    }

    /** Returns the states of a name, by the positions from which they apply. */
    private static NavigableMap<Long, State> states(String lock, Evidence evidence) {
        Ledger ledger = evidence.ledger();
        NavigableMap<Long, State> states = new TreeMap<>(Map.of(0L, State.FREE));
        for (LoggedHold hold : ledger.holds().getOrDefault(lock, List.of())) {
            // A node that waits for a Redis client does not know the id of the call.
            states.put(hold.granted(), hold.call() == 0 ? State.NO_KEY : State.OF_JAVA);
            states.put(hold.ended(), State.FREE);
        }
        for (KeyChange change : ledger.keyChanges()) {
            if (change.kind() == KeyChange.Kind.SET && change.lock().equals(lock)) {
                states.put(change.position(), new State(change.value(), change.token(), false));
            } else if (change.kind() == KeyChange.Kind.REVOKED && change.lock().equals(lock)) {
                states.put(change.position(), State.NO_KEY);
            }
        }
        return states;
    }

    private static Collection<State> between(NavigableMap<Long, State> states, long from, long to) {
        long first = Objects.requireNonNull(states.floorKey(from));
        return states.subMap(first, true, Math.max(first, to - 1), true).values();
    }
}
