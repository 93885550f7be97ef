package io.raftlock.server.lock;

import static io.raftlock.protocol.KeyTransaction.NO_EXPIRY;
import static io.raftlock.protocol.KeyTransaction.NO_VALUE;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.KeyTransaction.Change;
import io.raftlock.protocol.KeyVersion;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Applies the transactions of the Redis port. A key is a reservation (a hold without a session)
 * that has a value, so it expires, is counted and is listed like any other reservation. Owned by
 * the state machine.
 */
final class KeyCommands {
    private final Locks locks;
    private final Quotas quotas;
    private final Claims claims;
    private final Rules rules;
    private final Receipts receipts = new Receipts();
    private KeyLimits limits = KeyLimits.NONE;

    KeyCommands(Locks locks, Quotas quotas, Claims claims, Rules rules) {
        this.rules = rules;
        this.locks = locks;
        this.quotas = quotas;
        this.claims = claims;
    }

    Receipts receipts() {
        return receipts;
    }

    KeyLimits limits() {
        return limits;
    }

    /** Sets the limits. Existing keys keep their expiry, even if it exceeds the new maximum. */
    Outcome setLimits(KeyLimits newLimits) {
        if (!RequestBounds.isDuration(newLimits.maxTtlMillis())
                || !RequestBounds.isDuration(newLimits.graceMillis())) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        limits = newLimits.withLongest(Math.max(limits.longestMillis(), newLimits.longestMillis()));
        return new Outcome.Done();
    }

    /**
     * Whether the transaction might create a key; that is, whether it tries to create one under a
     * name that is currently free.
     */
    boolean mayCreateKey(KeyTransaction transaction) {

        return transaction.taken().stream().anyMatch(name -> !exists(name));
    }

    /**
     * Atomically applies all changes whose guards are satisfied.
     *
     * @param bypassedLocks the free locks that the transaction may acquire even though a lock set
     *     is waiting for them; see {@link SetPassing}
     */
    Outcome transact(
            LogPosition position,
            Session session,
            KeyTransaction transaction,
            List<LockName> bypassedLocks) {
        List<LockName> names = transaction.keys();
        long trueTests = evaluateTests(transaction, bypassedLocks);
        List<Change> changes = new ArrayList<>(names.size());
        List<LockName> keysToCreate = new ArrayList<>(names.size());
        for (KeyTransaction.Step step : transaction.steps()) {
            Change change = step.change();
            LockName name = names.get(change.key());
            // Checked regardless of the guard, so that a bad expiry fails on the first attempt.
            Outcome refusal = refusalForExpiry(change.action(), change.millis());
            if (refusal == null && step.guard().admits(trueTests)) {
                refusal = refusalFor(session, name, change, changes, bypassedLocks);
                changes.add(change);
                if (change.action().takesFreeName()) {
                    keysToCreate.add(name);
                }
            }
            if (refusal != null) {
                return refusal;
            }
        }
        Outcome quotaRefusal =
                keysToCreate.isEmpty() ? null : quotas.refusalForLocks(session, keysToCreate);
        if (quotaRefusal != null) {
            return quotaRefusal;
        }
        List<@Nullable Grant> oldKeys = new ArrayList<>(names.size());
        names.forEach(name -> oldKeys.add(keyOf(name)));
        changes.forEach(change -> applyChange(position, session, names.get(change.key()), change));
        if (rules.tracksLongestKeyTtl()) {
            changes.forEach(change -> trackLongestTtl(keyOf(names.get(change.key()))));
        }
        if (changes.isEmpty()) {

            transaction.taken().forEach(name -> claims.reports().failed(Claim.key(name)));
        }
        return new Outcome.Transacted(
                new KeyResult(
                        trueTests,
                        !keysToCreate.isEmpty(),
                        describe(transaction, oldKeys, claims.clockMillis())));
    }

    /**
     * Returns the result of a transaction that would succeed without changing anything, or else
     * null. Also returns null if the transaction compares a TTL with a number, because that
     * requires the timestamp of a log entry.
     */
    @Nullable KeyResult dryRun(KeyTransaction transaction, long nowMillis) {
        for (KeyTransaction.Test test : transaction.tests()) {
            if (test.check() == KeyTransaction.Check.TTL_BELOW && test.millis() != Long.MAX_VALUE) {
                return null;
            }
        }
        long trueTests = evaluateTests(transaction, List.of());
        for (KeyTransaction.Step step : transaction.steps()) {
            if (step.guard().admits(trueTests)
                    || refusalForExpiry(step.change().action(), step.change().millis()) != null) {
                return null;
            }
        }
        List<@Nullable Grant> keys = new ArrayList<>(transaction.keys().size());
        transaction.keys().forEach(name -> keys.add(keyOf(name)));
        return new KeyResult(trueTests, false, describe(transaction, keys, nowMillis));
    }

    /**
     * Evaluates the tests, and returns a mask in which bit {@code i} is set if test {@code i} is
     * true.
     */
    private long evaluateTests(KeyTransaction transaction, List<LockName> bypassedLocks) {
        long trueTests = 0;
        for (int index = 0; index < transaction.tests().size(); index++) {
            KeyTransaction.Test test = transaction.tests().get(index);
            trueTests |=
                    isTrue(test, transaction.keys().get(test.key()), bypassedLocks)
                            ? 1L << index
                            : 0;
        }
        return trueTests;
    }

    private boolean isTrue(KeyTransaction.Test test, LockName name, List<LockName> bypassedLocks) {
        Grant key = keyOf(name);
        return switch (test.check()) {
            case EXISTS -> exists(name) && !bypassedLocks.contains(name);
            case IS_KEY -> key != null;
            case VALUE_IS -> key != null && test.value().equals(valueOf(key));
            case VALUE_STARTS_WITH -> key != null && valueOf(key).startsWith(test.value());
            case TTL_BELOW -> key != null && key.hasDeadline() && ttlMillis(key) < test.millis();
            case VERSION_IS ->
                    key != null
                            && test.equals(
                                    new KeyVersion(true, key.token(), key.deadlineMillis())
                                            .toTest(test.key()));
            case COUNT_ABOVE ->
                    key != null && valueOf(key).equals(test.value()) && key.count() > test.millis();
            case HAS_RECEIPT -> receipts.contains(receiptId(test.value()));
        };
    }

    private static long receiptId(Bytes value) {
        return new BigInteger(value.toArray()).longValue();
    }

    /** Whether the name is in use by any lock or latch, not necessarily a Redis key. */
    boolean exists(LockName name) {
        return locks.find(name) != null || locks.latches().has(name);
    }

    /** Returns the lock's oldest hold, or null if there is none or that hold has expired. */
    private @Nullable Grant holdOf(LockName name) {
        Grant hold = locks.oldestGrant(name);
        // An expired hold stays in place if the log entry has used up its work budget.
        return hold == null || hold.isExpired(claims.clockMillis()) ? null : hold;
    }

    private @Nullable Grant keyOf(LockName name) {
        Grant hold = holdOf(name);
        return hold == null || hold.value() == null ? null : hold;
    }

    private static Bytes valueOf(Grant key) {
        return Objects.requireNonNull(key.value());
    }

    private long ttlMillis(Grant key) {
        return key.hasDeadline() ? key.deadlineMillis() - claims.clockMillis() : NO_EXPIRY;
    }

    private @Nullable Outcome refusalForExpiry(Action action, long millis) {
        if (action == Action.KEEP_RECEIPT) {
            return null;
        }
        if (millis == NO_EXPIRY && action != Action.DELETE && action != Action.PROLONG) {
            return limits.allowsNoExpiry()
                    ? null
                    : new Outcome.Refused(
                            ErrorCode.INVALID_TTL,
                            "a lock without an expiry would outlive a crashed holder: add PX or EX"
                                    + " (a timeout, in most libraries), or set redis.allow-no-expiry");
        }
        return millis <= limits.maxTtlMillis()
                ? null
                : new Outcome.Refused(
                        ErrorCode.INVALID_TTL,
                        "an expiry of "
                                + millis
                                + " ms is above the limit of "
                                + limits.maxTtlMillis()
                                + " ms: use a shorter one and extend it, or raise redis.max-ttl");
    }

    private @Nullable Outcome refusalFor(
            Session session,
            LockName name,
            Change change,
            List<Change> earlierChanges,
            List<LockName> bypassedLocks) {
        for (Change other : earlierChanges) {
            if (other.key() == change.key()
                    && (other.action() == Action.KEEP_RECEIPT)
                            == (change.action() == Action.KEEP_RECEIPT)) {
                return new Outcome.Refused(ErrorCode.MALFORMED);
            }
        }
        Grant key = keyOf(name);
        Outcome notHolder = new Outcome.Refused(ErrorCode.NOT_HOLDER);
        return switch (change.action()) {
            case TAKE, TAKE_COUNTED ->
                    exists(name) && !bypassedLocks.contains(name)
                            ? new Outcome.Refused(ErrorCode.NOT_AVAILABLE)
                            : null;
            case REPLACE, DELETE, EXPIRE -> key == null ? notHolder : null;
            case PROLONG ->
                    key == null || !key.hasDeadline()
                            ? notHolder
                            : refusalForExpiry(Action.EXPIRE, ttlMillis(key) + change.millis());
            case ADOPT -> mayAdopt(session, holdOf(name)) ? null : notHolder;
            case INCREMENT ->
                    key == null || key.count() == 0 || key.count() == Integer.MAX_VALUE
                            ? notHolder
                            : null;
            case DECREMENT -> key == null || key.count() < 2 ? notHolder : null;
            case KEEP_RECEIPT -> null;
        };
    }

    /** Whether the session may convert the hold into a Redis key. */
    private static boolean mayAdopt(Session session, @Nullable Grant hold) {
        return hold != null
                && hold.claim().session().equals(session.id())
                && RequestBounds.canBeReserved(hold.claim().lock())
                && !hold.claim().lock().terms().isCached()
                && hold.minEndMillis() == 0
                && session.recalls().forcedRecall(hold.claim().number()) == null;
    }

    private void applyChange(LogPosition position, Session session, LockName name, Change change) {
        long endMillis = change.millis() == NO_EXPIRY ? 0 : claims.clockMillis() + change.millis();
        String client = session.usage().name();
        switch (change.action()) {
            case TAKE -> locks.add(newKey(position, name, client, change.value(), endMillis));
            case TAKE_COUNTED ->
                    locks.add(
                            newKey(position, name, client, change.value(), endMillis).withCount(1));
            case INCREMENT ->
                    update(name, key -> key.withCount(key.count() + 1).withDeadline(endMillis));
            case DECREMENT ->
                    update(name, key -> key.withCount(key.count() - 1).withDeadline(endMillis));
            case KEEP_RECEIPT ->
                    receipts.keep(
                            receiptId(change.value()),
                            client + "@" + session.metadata().host(),
                            change.millis(),
                            claims.clockMillis());
            case REPLACE ->
                    update(name, key -> replaceValue(position, key, change.value(), endMillis));
            case DELETE -> claims.endKey(position, Objects.requireNonNull(holdOf(name)));
            case EXPIRE -> update(name, key -> key.withDeadline(endMillis));
            case PROLONG ->
                    update(name, key -> key.withDeadline(key.deadlineMillis() + change.millis()));
            case ADOPT ->
                    update(
                            name,
                            hold -> {
                                session.removeHold(hold.claim());
                                return Grant.key(
                                        hold.claim().name(),
                                        hold.token(),
                                        hold.sinceMillis(),
                                        endMillis,
                                        client,
                                        change.value());
                            });
        }
    }

    private void trackLongestTtl(@Nullable Grant key) {
        if (key != null && ttlMillis(key) > limits.longestMillis()) {
            limits = limits.withLongest(ttlMillis(key));
        }
    }

    private Grant replaceValue(LogPosition position, Grant key, Bytes value, long endMillis) {
        if (value.equals(valueOf(key))) {
            return key.withDeadline(endMillis);
        }
        claims.reports().ended(key, HoldRecord.Outcome.REPLACED);
        // The key stays charged to the client that created it.
        return newKey(position, key.claim().name(), key.toEntry().client(), value, endMillis);
    }

    private void update(LockName name, UnaryOperator<Grant> change) {
        Grant hold = Objects.requireNonNull(holdOf(name));
        locks.replace(hold, change.apply(hold));
    }

    private Grant newKey(
            LogPosition position, LockName name, String client, Bytes value, long endMillis) {
        Grant key =
                Grant.key(
                        name,
                        claims.tokenAt(position),
                        claims.clockMillis(),
                        endMillis,
                        client,
                        value);
        claims.reports().granted(key.claim());
        return key;
    }

    /** Returns each key's value and TTL from before the transaction, and its current token. */
    private List<KeyResult.Key> describe(
            KeyTransaction transaction, List<@Nullable Grant> oldKeys, long nowMillis) {
        List<KeyResult.Key> keys = new ArrayList<>(oldKeys.size());
        for (Grant oldKey : oldKeys) {
            Grant currentKey = keyOf(transaction.keys().get(keys.size()));
            keys.add(
                    new KeyResult.Key(
                            oldKey != null && transaction.readsValues()
                                    ? valueToReport(transaction, keys.size(), oldKey)
                                    : NO_VALUE,
                            oldKey == null || !oldKey.hasDeadline()
                                    ? NO_EXPIRY
                                    : oldKey.deadlineMillis() - nowMillis,
                            currentKey == null || claims.isFromEarlierEpoch(currentKey.token())
                                    ? 0
                                    : currentKey.token()));
        }
        return keys;
    }

    private static Bytes valueToReport(KeyTransaction transaction, int index, Grant key) {
        return transaction.testsCountOf(index)
                ? new Bytes(BigInteger.valueOf(key.count()).toByteArray())
                : valueOf(key);
    }
}
