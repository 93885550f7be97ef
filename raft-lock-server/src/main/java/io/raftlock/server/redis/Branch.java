package io.raftlock.server.redis;

import static io.raftlock.protocol.KeyTransaction.NO_EXPIRY;
import static io.raftlock.protocol.KeyTransaction.NO_VALUE;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.KeyTransaction.Change;
import io.raftlock.protocol.KeyTransaction.Check;
import io.raftlock.protocol.KeyTransaction.Guard;
import io.raftlock.protocol.KeyTransaction.Test;
import io.raftlock.protocol.KeyVersion;
import io.raftlock.protocol.LockName;
import io.raftlock.server.redis.LuaValues.Ttl;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One way through a command or script: what it assumes about the keys, and what it would change.
 * Methods in the past tense are about the keys before any change. A test that is still open is
 * assumed to be true, and its opposite is left to another branch.
 */
final class Branch {
    private static final long NO_KEY = -2;
    private static final long FOR_EVER = -1;

    private final Questions questions;
    private final List<Guard> alternatives = new ArrayList<>(2);

    /** By key, the net effect of all its writes so far. */
    private final @Nullable Change[] changes = new Change[KeyTransaction.MAX_KEYS];

    private final Map<String, Integer> keysByWord = new HashMap<>(2);
    private Guard assumed;

    Branch(Questions questions, Guard assumed) {
        this.questions = questions;
        this.assumed = assumed;
    }

    Guard assumed() {
        return assumed;
    }

    /** Returns where other branches begin. */
    List<Guard> alternatives() {
        return alternatives;
    }

    List<Change> changes() {
        List<Change> made = new ArrayList<>(1);
        for (Change change : changes) {
            if (change != null) {
                made.add(change);
            }
        }
        return made;
    }

    int key(String word) {
        // Decoding costs as much as many steps of a script, so it is done once per word.
        return keysByWord.computeIfAbsent(word, unknown -> key(questions.names().of(word)));
    }

    int key(LockName name) {
        return questions.key(name);
    }

    int database() {
        return questions.names().database();
    }

    void spend(int steps) {
        questions.spend(steps);
    }

    // -- before any change

    boolean existed(int key) {
        return assume(new Test(key, Check.EXISTS, NO_VALUE, 0));
    }

    boolean wasKey(int key) {
        return assume(new Test(key, Check.IS_KEY, NO_VALUE, 0));
    }

    boolean hadValue(int key, String value) {
        return value.length() <= KeyTransaction.MAX_VALUE_BYTES
                && assume(new Test(key, Check.VALUE_IS, Words.value(value), 0));
    }

    boolean hadPrefix(int key, String prefix) {
        return prefix.length() <= KeyTransaction.MAX_VALUE_BYTES
                && assume(new Test(key, Check.VALUE_STARTS_WITH, Words.value(prefix), 0));
    }

    boolean hadVersion(int key, KeyVersion version) {
        if (!version.exists()) {
            return !existed(key);
        }
        return version.token() == 0 ? existed(key) && !wasKey(key) : assume(version.toTest(key));
    }

    /** A key that exists has at least one millisecond left. */
    boolean hadLessLeft(int key, long millis) {
        return millis > 1 && assume(new Test(key, Check.TTL_BELOW, NO_VALUE, millis));
    }

    private boolean assume(Test test) {
        Boolean known = questions.follows(test, assumed);
        if (known != null) {
            return known;
        }
        long bit = questions.bitOf(test);
        alternatives.add(new Guard(assumed.ifTrue(), assumed.ifFalse() | bit));
        assumed = new Guard(assumed.ifTrue() | bit, assumed.ifFalse());
        return true;
    }

    // -- with the changes so far

    boolean exists(int key) {
        Change change = changes[key];
        return change == null ? existed(key) : change.action() != Action.DELETE;
    }

    /** Whether the name is a key, which alone this port may change. */
    boolean isKey(int key) {
        return changes[key] == null ? wasKey(key) : exists(key);
    }

    /** Whether the branch knows that the name is free, or whose key it is. */
    boolean knowsHolder(int key) {
        Change change = changes[key];
        return (change != null && (hasNewValue(change) || change.action() == Action.DELETE))
                || questions.showsHolder(key, assumed);
    }

    /** Returns what GET does. */
    Object value(int key) {
        Change change = changes[key];
        if (change != null && change.action() == Action.DELETE) {
            return false;
        }
        return change != null && hasNewValue(change)
                ? Words.of(change.value())
                : new LuaValues.Stored(key);
    }

    private static boolean hasNewValue(Change change) {
        return change.action() == Action.TAKE || change.action() == Action.REPLACE;
    }

    /** Returns what PTTL or TTL does. */
    Object ttl(int key, long unitMillis) {
        Change change = changes[key];
        if (!exists(key)) {
            return (double) NO_KEY;
        }
        if (change == null) {
            return hadLessLeft(key, Long.MAX_VALUE)
                    ? new Ttl(key, 0, unitMillis)
                    : (Object) (double) FOR_EVER;
        }
        if (change.action() == Action.PROLONG) {
            return new Ttl(key, change.millis(), unitMillis);
        }
        return (double)
                (change.millis() == NO_EXPIRY
                        ? FOR_EVER
                        : new Ttl(key, 0, unitMillis).of(change.millis()));
    }

    /** Sets a name that is known to be free or a key. */
    void set(int key, Bytes value, long millis) {
        changes[key] = new Change(key, existed(key) ? Action.REPLACE : Action.TAKE, value, millis);
    }

    /** Deletes a name that is known to be a key. */
    void delete(int key) {
        changes[key] = existed(key) ? new Change(key, Action.DELETE, NO_VALUE, 0) : null;
    }

    /** Sets the expiry of a name that is known to be a key. */
    void expire(int key, long millis) {
        Change before = changes[key];
        changes[key] =
                before != null && hasNewValue(before)
                        ? new Change(key, before.action(), before.value(), millis)
                        : new Change(key, Action.EXPIRE, NO_VALUE, millis);
    }

    /** Sets the expiry of a key to what it had left, and more. */
    void prolong(int key, Ttl ttl) {
        Change before = changes[key];
        if (ttl.key() != key
                || ttl.unitMillis() != 1
                || ttl.addedMillis() < 0
                || (before != null && hasNewValue(before))) {
            throw new UnsupportedScript("uses a TTL other than by comparing it or adding to it");
        }
        changes[key] = new Change(key, Action.PROLONG, NO_VALUE, ttl.addedMillis());
    }
}
