package io.raftlock.chaos.ledger;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.KeyTransaction.Change;
import io.raftlock.protocol.KeyVersion;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Claim;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the keys of the Redis port during a replay. It keeps its own values and expiries, and
 * reports each result of the state machine that they do not explain.
 */
final class KeyTracker {

    private record Key(Bytes value, long token, long endMillis) {}

    private final HoldTracker holds;
    private final Map<LockName, Key> lastKeys = new HashMap<>();
    private final List<KeyChange> changes = new ArrayList<>();
    private final Map<LockName, Integer> counts = new HashMap<>();
    private final Set<Bytes> receipts = new HashSet<>();
    private long javaBlocked;

    KeyTracker(HoldTracker holds) {
        this.holds = holds;
    }

    /** Notes a transaction, after the holds that had expired under its names have ended. */
    void transacted(Request.Transact request, KeyResult result, long position) {
        KeyTransaction transaction = request.transaction();
        for (int index = 0; index < transaction.tests().size(); index++) {
            KeyTransaction.Test test = transaction.tests().get(index);
            LockName name = transaction.keys().get(test.key());
            boolean said = (result.trueTests() >> index & 1) != 0;
            if (said != isTrue(test, name)) {
                holds.anomaly(
                        "the test %s of key %s was %s at %d, which the earlier log contradicts"
                                .formatted(test.check(), name.value(), said, position));
            }
        }
        for (KeyTransaction.Step step : transaction.steps()) {
            Change change = step.change();
            LockName name = transaction.keys().get(change.key());
            if (step.guard().admits(result.trueTests())) {
                make(request, name, change, result.keys().get(change.key()).token(), position);
            }
        }
    }

    /** Notes a forced release, after which the name is no longer a key. */
    void revoked(LockName name, long position) {
        Key key = keyOf(name);
        if (key != null) {
            lastKeys.remove(name);
            note(name, key, KeyChange.Kind.REVOKED, position);
        }
    }

    /** Notes an acquire that found its lock taken. */
    void blocked(Claim claim) {
        if (isOfJava(claim) && keyOf(claim.name()) != null) {
            javaBlocked++;
        }
    }

    /** A node that waits for a Redis client does not know the id of the call. */
    private static boolean isOfJava(Claim claim) {
        return NumberedCommand.callOf(claim.lock().metadata()) != 0;
    }

    private @Nullable Key keyOf(LockName name) {
        Key last = lastKeys.get(name);
        return last != null && holds.isReserved(name, last.token) ? last : null;
    }

    private boolean isTrue(KeyTransaction.Test test, LockName name) {
        Key key = keyOf(name);
        return switch (test.check()) {
            case EXISTS -> holds.oldestClaim(name) != null;
            case IS_KEY -> key != null;
            case VALUE_IS -> key != null && key.value.equals(test.value());
            case VALUE_STARTS_WITH -> key != null && key.value.startsWith(test.value());
            case TTL_BELOW -> key != null && key.endMillis - holds.clockMillis() < test.millis();
            case VERSION_IS ->
                    key != null
                            && test.equals(
                                    new KeyVersion(true, key.token, key.endMillis)
                                            .toTest(test.key()));
            case COUNT_ABOVE ->
                    key != null
                            && key.value.equals(test.value())
                            && counts.getOrDefault(name, 0) > test.millis();
            case HAS_RECEIPT -> receipts.contains(test.value());
        };
    }

    private void make(
            Request.Transact request, LockName name, Change change, long token, long position) {
        long endMillis = holds.clockMillis() + change.millis();
        switch (change.action()) {
            case TAKE, TAKE_COUNTED -> {
                take(request, name, new Key(change.value(), token, endMillis), position);
                counts.put(name, change.action() == Action.TAKE ? 0 : 1);
            }
            case INCREMENT, DECREMENT -> {
                counts.merge(name, change.action() == Action.INCREMENT ? 1 : -1, Integer::sum);
                change(name, change, position);
            }
            case KEEP_RECEIPT -> receipts.add(change.value());
            case ADOPT -> set(request, name, new Key(change.value(), token, endMillis), position);
            case REPLACE, EXPIRE, PROLONG, DELETE -> change(name, change, position);
        }
    }

    private void take(Request.Transact request, LockName name, Key key, long position) {
        Claim ahead = holds.oldestClaim(name);
        if (ahead != null) {
            holds.anomaly(
                    "key %s was set at %d ahead of %s".formatted(name.value(), position, ahead));
        }
        LockRequest lock = new LockRequest(name, request.number(), 0, "");
        holds.granted(new Claim(request.session(), request.number(), lock), key.token, position);
        set(request, name, key, position);
    }

    private void set(Request.Transact request, LockName name, Key key, long position) {
        if (holds.becameKey(name, request.session().value(), key.token, idOf(key), position)) {
            keep(name, key, KeyChange.Kind.SET, position);
        } else {
            holds.anomaly(
                    "key %s got token %d at %d, which its session does not hold"
                            .formatted(name.value(), key.token, position));
        }
    }

    private void change(LockName name, Change change, long position) {
        Key key = keyOf(name);
        if (key == null) {
            holds.anomaly(
                    "%s changed %s at %d, which is not a key"
                            .formatted(change.action(), name.value(), position));
        } else if (change.action() == Action.DELETE) {
            holds.endReservation(name, position, EndReason.RELEASED);
            note(name, key, KeyChange.Kind.DELETED, position);
        } else if (change.action() == Action.REPLACE && !change.value().equals(key.value)) {
            throw new IllegalArgumentException("no workload changes the value of a key");
        } else if (change.action() == Action.DECREMENT) {
            // This is part of a release, whose effect is the deletion.
            long endMillis = holds.clockMillis() + change.millis();
            lastKeys.put(name, new Key(key.value, key.token, endMillis));
            holds.reserve(name, key.token, endMillis);
        } else {
            long from = change.action() == Action.PROLONG ? key.endMillis : holds.clockMillis();
            Key extended = new Key(key.value, key.token, from + change.millis());
            keep(name, extended, KeyChange.Kind.EXTENDED, position);
        }
    }

    private void keep(LockName name, Key key, KeyChange.Kind kind, long position) {
        lastKeys.put(name, key);
        holds.reserve(name, key.token, key.endMillis);
        note(name, key, kind, position);
    }

    private void note(LockName name, Key key, KeyChange.Kind kind, long position) {
        changes.add(new KeyChange(position, kind, name.value(), idOf(key), key.token));
    }

    private static long idOf(Key key) {
        String value = new String(key.value.toArray(), StandardCharsets.UTF_8);
        // Redisson puts its client id first.
        return NumberedCommand.callOf(value.substring(value.indexOf(':') + 1));
    }

    /** Returns all changes in the order of the log. */
    List<KeyChange> changes() {
        return List.copyOf(changes);
    }

    long javaBlocked() {
        return javaBlocked;
    }
}
