package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Returned;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.ledger.KeyChange;
import io.raftlock.chaos.ledger.Ledger;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.NumberedCommand;
import io.raftlock.chaos.ledger.SessionLife;
import io.raftlock.protocol.Request;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * All data of a run: the history, the replayed log, and which hold belongs to which call.
 * Immutable.
 */
public final class Evidence {
    private final RunHistory history;
    private final Ledger ledger;
    private final CheckSettings settings;

    /**
     * Holds by the tokens that calls returned: for requests without the id of the call, and for
     * early holds.
     */
    private final Map<Long, List<LoggedHold>> unnamed = new HashMap<>();

    private final Map<LoggedHold, Operation> unnamedCalls = new HashMap<>();

    /** The holds by whoever got them, since several holds of a shared lock can have one token. */
    private final Map<Holder, LoggedHold> byHolder = new HashMap<>();

    private final Map<KeyCommand, List<KeyChange>> keyChanges = new HashMap<>();

    /** Identifies a Redis command, since a key is set, extended and deleted by one call each. */
    private record KeyCommand(KeyChange.Kind kind, String lock, long value) {}

    /**
     * A hold as its actor knows it.
     *
     * @param actor number of the client's thread
     */
    record Holder(String client, int actor, String lock, long token) {
        static Holder of(Operation call, long token) {
            return new Holder(call.client(), call.invoked().actor(), call.lock(), token);
        }
    }

    public Evidence(RunHistory history, Ledger ledger, CheckSettings settings) {
        this.history = history;
        this.ledger = ledger;
        this.settings = settings;
        history.operations().stream().filter(Operation::isAcquire).forEach(this::findHolds);
        for (KeyChange change : ledger.keyChanges()) {
            KeyCommand command = new KeyCommand(change.kind(), change.lock(), change.value());
            keyChanges.computeIfAbsent(command, any -> new ArrayList<>(1)).add(change);
        }
    }

    private void findHolds(Operation call) {
        findUnnamed(call);
        holdsOf(call).forEach(held -> byHolder.putIfAbsent(Holder.of(call, held.token()), held));
    }

    private void findUnnamed(Operation call) {
        Returned returned = call.returned();
        if (returned == null || returned.token() == 0) {
            return;
        }
        LoggedHold held = ledger.hold(call.lock(), returned.token());
        if (held != null
                && (held.call() == 0 || held.call() == call.call())
                && isOfClient(held, call.client())) {
            unnamed.put(call.call(), List.of(held));
            unnamedCalls.putIfAbsent(held, call);
        }
    }

    boolean isOfClient(LoggedHold held, String client) {
        SessionLife session = ledger.sessions().get(held.session());
        return session != null && session.client().equals(client);
    }

    public RunHistory history() {
        return history;
    }

    public Ledger ledger() {
        return ledger;
    }

    public CheckSettings settings() {
        return settings;
    }

    /** Returns the holds that an acquire got. A correct cluster grants at most one. */
    List<LoggedHold> holdsOf(Operation acquire) {
        List<LoggedHold> named = ledger.holdsOf(acquire.call());
        return named.isEmpty() ? unnamed.getOrDefault(acquire.call(), List.of()) : named;
    }

    /** Returns the hold whose spare token a call got, or null if it got none. */
    @Nullable LoggedHold takenAgainBy(Operation call) {
        LoggedHold held = call.isGranted() ? ledger.holdCovering(call.lock(), call.token()) : null;
        return held == null || held.token() == call.token() ? null : held;
    }

    /** Returns the hold that a call releases, or null if the log does not have it. */
    @Nullable LoggedHold releasedBy(Operation release) {
        LoggedHold own = byHolder.get(Holder.of(release, release.token()));
        return own == null ? ledger.hold(release.lock(), release.token()) : own;
    }

    /** Returns the requests in the log that can be those of a release. */
    List<NumberedCommand> requestsOf(Operation release) {
        List<NumberedCommand> requests = ledger.releasesOf(release.lock(), release.token());
        LoggedHold held = releasedBy(release);
        return held == null || !held.isShared()
                ? requests
                : requests.stream().filter(request -> isByOwner(held, request)).toList();
    }

    private static boolean isByOwner(LoggedHold held, NumberedCommand request) {
        return request.session() == held.session()
                && request.command().request() instanceof Request.Release release
                && release.owner() == held.claim().lock().owner();
    }

    /**
     * Returns the effects of a Redis command that changes a key. A correct cluster has at most one.
     */
    List<KeyChange> changesOf(Operation call) {
        KeyChange.Kind ofKey =
                call.action() == Action.EXTEND_KEY
                        ? KeyChange.Kind.EXTENDED
                        : KeyChange.Kind.DELETED;
        KeyCommand command =
                call.setsKey()
                        ? new KeyCommand(KeyChange.Kind.SET, call.lock(), call.call())
                        : new KeyCommand(ofKey, call.lock(), call.invoked().token());
        return keyChanges.getOrDefault(command, List.of());
    }

    /** Returns the call that got a hold, or null if the history does not have it. */
    @Nullable Operation callOf(LoggedHold held) {
        return held.call() == 0 ? unnamedCalls.get(held) : history.operation(held.call());
    }
}
