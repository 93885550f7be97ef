package io.raftlock.server.redis;

import static io.raftlock.protocol.KeyTransaction.NO_EXPIRY;
import static io.raftlock.protocol.KeyTransaction.NO_VALUE;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.KeyResult;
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
import java.util.List;
import java.util.function.Predicate;

/**
 * One execution path through a command or script: what it assumes about the keys, and what it would
 * change. Methods named in the past tense, such as {@link #existed}, test a key as it was before
 * any change. If the assumptions so far do not decide a test, this branch assumes that the test
 * passes, and another branch explores the opposite result.
 *
 * <p>An {@code int key} is an index into the keys of the {@link Plan}. The lock name at that index
 * may be free, held as a Redis key, or in use as another kind of lock.
 */
final class Branch {
    // The results of TTL and PTTL for a missing key, and for a key without an expiry.
    static final long NO_KEY = -2;
    static final long PERSISTENT = -1;

    private final PlanContext context;
    private final List<Guard> alternatives = new ArrayList<>(2);

    /** The net effect of the writes so far, by key index. */
    private final @Nullable Change[] changes = new Change[KeyTransaction.MAX_KEYS];

    private @Nullable Change receipt;
    private LuaValues.@Nullable Token promisedToken;
    private boolean hasPublished;
    private Guard assumptions;

    Branch(PlanContext context, Guard assumptions) {
        this.context = context;
        this.assumptions = assumptions;
    }

    Guard assumptions() {
        return assumptions;
    }

    /** Returns the initial assumptions of the branches that fork from this one. */
    List<Guard> alternatives() {
        return alternatives;
    }

    /**
     * Returns the net changes, once the script has ended.
     *
     * @throws UnsupportedScript if they leave a key in a state that no lock has
     */
    List<Change> changes() {
        List<Change> netChanges = new ArrayList<>(1);
        for (Change change : changes) {
            if (change != null) {
                requireValidCount(change);
                netChanges.add(change);
            }
        }
        if (promisedToken != null && !addsHold(changes[promisedToken.key()])) {
            throw new UnsupportedScript("increments a token counter without acquiring its lock");
        }
        if (receipt != null) {
            netChanges.add(receipt);
        }
        return netChanges;
    }

    private static boolean addsHold(@Nullable Change change) {
        return change != null
                && (change.action() == Action.TAKE_COUNTED || change.action() == Action.INCREMENT);
    }

    private void requireValidCount(Change change) {
        if (change.action().changesCount() && change.millis() == NO_EXPIRY) {
            throw new UnsupportedScript("changes a count without setting an expiry");
        }
        if (change.action() == Action.DECREMENT
                && !hadCountAbove(change.key(), change.value(), 1)) {
            throw new UnsupportedScript("keeps a key whose count is 0");
        }
    }

    /** Returns the index of the key that a command argument names. */
    int key(String word) {
        return context.key(word);
    }

    int key(LockName name) {
        return context.key(name);
    }

    int database() {
        return context.names().database();
    }

    Bytes receiptId(String name, String result) {
        return context.receiptId(name, result);
    }

    /** Deducts evaluation steps from the budget that all branches share. */
    void spendSteps(int steps) {
        context.spendSteps(steps);
    }

    // -- the keys before any change

    /** Whether the name was in use, as a Redis key or as any other kind of lock. */
    boolean existed(int key) {
        return assume(new Test(key, Check.EXISTS, NO_VALUE, 0));
    }

    /** Whether the name was held as a Redis key. */
    boolean wasKey(int key) {
        return assume(new Test(key, Check.IS_KEY, NO_VALUE, 0));
    }

    boolean hadValue(int key, String value) {
        return value.length() <= KeyTransaction.MAX_VALUE_BYTES
                && assume(new Test(key, Check.VALUE_IS, Words.toValue(value), 0));
    }

    boolean hadPrefix(int key, String prefix) {
        return prefix.length() <= KeyTransaction.MAX_VALUE_BYTES
                && assume(new Test(key, Check.VALUE_STARTS_WITH, Words.toValue(prefix), 0));
    }

    /** Whether the key was a hash whose only field had a count above the bound. */
    boolean hadCountAbove(int key, Bytes field, long bound) {
        return assume(new Test(key, Check.COUNT_ABOVE, field, bound));
    }

    boolean hadReceipt(int key, Bytes id) {
        if (receipt != null) {
            throw new UnsupportedScript("reads a receipt after writing one");
        }
        return assume(new Test(key, Check.HAS_RECEIPT, id, 0));
    }

    boolean hadVersion(int key, KeyVersion version) {
        if (!version.exists()) {
            return !existed(key);
        }
        // A version without a token means that the name was in use as another kind of lock.
        return version.token() == 0 ? existed(key) && !wasKey(key) : assume(version.toTest(key));
    }

    /**
     * Whether the key had less than {@code millis} left. A key that exists has at least one
     * millisecond left.
     */
    boolean hadTtlBelow(int key, long millis) {
        return millis > 1 && assume(new Test(key, Check.TTL_BELOW, NO_VALUE, millis));
    }

    /** Returns a test whose result only the reply depends on, so that it needs no branch. */
    Predicate<KeyResult> forReply(int key, Check check, long millis) {
        Test test = new Test(key, check, NO_VALUE, millis);
        Boolean impliedResult = context.impliedResult(test, assumptions);
        if (impliedResult != null) {
            return result -> impliedResult;
        }
        long bit = context.bitOf(test);
        return result -> (result.trueTests() & bit) != 0;
    }

    /** Returns the test's result in this branch, forking an alternative if it is undecided. */
    private boolean assume(Test test) {
        Boolean impliedResult = context.impliedResult(test, assumptions);
        if (impliedResult != null) {
            return impliedResult;
        }
        long bit = context.bitOf(test);
        alternatives.add(new Guard(assumptions.ifTrue(), assumptions.ifFalse() | bit));
        assumptions = new Guard(assumptions.ifTrue() | bit, assumptions.ifFalse());
        return true;
    }

    // -- the keys after this branch's changes so far

    boolean exists(int key) {
        Change change = changes[key];
        return change == null ? existed(key) : change.action() != Action.DELETE;
    }

    boolean hasChanged(int key) {
        return changes[key] != null;
    }

    /** Whether the name is a Redis key. The Redis port may not change other locks. */
    boolean isKey(int key) {
        return changes[key] == null ? wasKey(key) : exists(key);
    }

    /**
     * Whether this branch has established that the name is free, or has identified the key's holder
     * by its value or version.
     */
    boolean knowsHolder(int key) {
        Change change = changes[key];
        return (change != null && (hasNewValue(change) || change.action() == Action.DELETE))
                || context.identifiesHolder(key, assumptions);
    }

    /** Returns the result of GET as a Lua value, in which false means a missing key. */
    Object value(int key) {
        Change change = changes[key];
        if (change != null && change.action() == Action.DELETE) {
            return false;
        }
        return change != null && hasNewValue(change)
                ? Words.fromBytes(change.value())
                : new LuaValues.StoredValue(key);
    }

    private static boolean hasNewValue(Change change) {
        return change.action().takesFreeName() || change.action() == Action.REPLACE;
    }

    /** Whether the change writes a value or a count, to which a later expiry is added. */
    private static boolean writesContent(Change change) {
        return hasNewValue(change) || change.action().changesCount();
    }

    /** Returns the result of PTTL or TTL. */
    Object ttl(int key, long unitMillis) {
        Change change = changes[key];
        if (!exists(key)) {
            return (double) NO_KEY;
        }
        if (change == null) {
            boolean hadExpiry = hadTtlBelow(key, Long.MAX_VALUE);
            return hadExpiry ? new Ttl(key, 0, unitMillis) : (Object) (double) PERSISTENT;
        }
        requireValidCount(change);
        if (change.action() == Action.PROLONG) {
            return new Ttl(key, change.millis(), unitMillis);
        }
        return (double)
                (change.millis() == NO_EXPIRY
                        ? PERSISTENT
                        : new Ttl(key, 0, unitMillis).resolve(change.millis()));
    }

    /** Like {@link #ttl}, for a result that is only returned to the client. */
    Object ttlForReply(int key, long unitMillis) {
        return changes[key] == null
                ? new LuaValues.StoredTtl(new Ttl(key, 0, unitMillis))
                : ttl(key, unitMillis);
    }

    /** Sets a key's value and expiry. The name must be known to be free or a Redis key. */
    void set(int key, Bytes value, long millis) {
        changes[key] = new Change(key, existed(key) ? Action.REPLACE : Action.TAKE, value, millis);
    }

    /** Creates or changes the count of a key that has not changed yet. An expiry must follow. */
    void count(int key, Action action, Bytes field) {
        changes[key] = new Change(key, action, field, NO_EXPIRY);
    }

    /** Returns a key's token. Only its holder may learn it, so this branch must add a hold. */
    LuaValues.Token tokenOfAcquire(int key) {
        promisedToken = new LuaValues.Token(key, new Reply.Int(0));
        return promisedToken;
    }

    void publish() {
        hasPublished = true;
    }

    boolean hasPublished() {
        return hasPublished;
    }

    /** Leaves a receipt for the change to a key. */
    void keepReceipt(int key, Bytes id, long millis) {
        if (receipt != null || !hasChanged(key)) {
            throw new UnsupportedScript(
                    "writes a receipt other than once, after changing its lock");
        }
        receipt = new Change(key, Action.KEEP_RECEIPT, id, millis);
    }

    /** Deletes a key. The name must be known to be a Redis key. */
    void delete(int key) {
        changes[key] = existed(key) ? new Change(key, Action.DELETE, NO_VALUE, 0) : null;
    }

    /** Sets a key's expiry. The name must be known to be a Redis key. */
    void expire(int key, long millis) {
        Change earlierChange = changes[key];
        changes[key] =
                earlierChange != null && writesContent(earlierChange)
                        ? new Change(key, earlierChange.action(), earlierChange.value(), millis)
                        : new Change(key, Action.EXPIRE, NO_VALUE, millis);
    }

    /**
     * Extends a key's remaining time. The {@code ttl} must be the same key's PTTL result plus a
     * non-negative amount.
     */
    void prolong(int key, Ttl ttl) {
        Change earlierChange = changes[key];
        if (ttl.key() != key
                || ttl.unitMillis() != 1
                || ttl.addedMillis() < 0
                || (earlierChange != null && writesContent(earlierChange))) {
            throw new UnsupportedScript("uses a TTL other than by comparing it or adding to it");
        }
        changes[key] = new Change(key, Action.PROLONG, NO_VALUE, ttl.addedMillis());
    }
}
