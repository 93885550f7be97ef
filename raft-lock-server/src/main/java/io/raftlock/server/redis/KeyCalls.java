package io.raftlock.server.redis;

import static io.raftlock.protocol.KeyTransaction.NO_EXPIRY;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.server.redis.LuaValues.Status;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Evaluates a key command, from a client or a script, under the key states that one {@link Branch}
 * assumes. The result is the value that a Lua script would receive, so integers are doubles and a
 * nil reply is false.
 *
 * <p>A name may be in use as another kind of lock, which Redis commands must not change. For such a
 * name, {@link Branch#exists} is true but {@link Branch#isKey} is false.
 */
final class KeyCalls {
    private static final Set<String> COMMANDS =
            Set.of(
                    "SET",
                    "SETNX",
                    "GET",
                    "MGET",
                    "EXISTS",
                    "TTL",
                    "PTTL",
                    "EXPIRE",
                    "PEXPIRE",
                    "DEL",
                    "UNLINK",
                    "DELEX",
                    "GETDEL",
                    "HEXISTS",
                    "HGET",
                    "RAFTLOCK.TOKEN");

    /**
     * Commands that are useful for locking only in combination with others, in a script or a
     * transaction.
     */
    private static final Set<String> ONLY_IN_SCRIPTS =
            Set.of("SETEX", "PSETEX", "MSET", "MSETNX", "GETRANGE", "SELECT", "HINCRBY");

    private static final long SECOND_MILLIS = 1_000;

    /**
     * The largest time argument: far above any expiry limit, yet safe to convert to milliseconds.
     */
    private static final long MAX_TIME = 1_000_000_000_000_000L;

    private final Branch branch;
    private final List<?> arguments;
    private final String command;

    /**
     * Creates a call.
     *
     * @param arguments the command's name, followed by script values or words from a client
     */
    KeyCalls(Branch branch, List<?> arguments) {
        this.branch = branch;
        this.arguments = arguments;
        command = Words.upper(word(0));
    }

    /** Whether this is a key command that is also allowed outside scripts and transactions. */
    static boolean isCommand(String upperCaseName) {
        return COMMANDS.contains(upperCaseName);
    }

    static boolean isAllowedInScripts(String upperCaseName) {
        return isCommand(upperCaseName) || ONLY_IN_SCRIPTS.contains(upperCaseName);
    }

    static Refusal onlyInScripts(String command) {
        return Refusal.byPolicy(
                command
                        + " is supported only in a script or a transaction: to acquire a lock, use"
                        + " SET key value NX PX milliseconds");
    }

    static Refusal unconditionalSet() {
        return Refusal.byPolicy(
                "SET without a condition is not a lock, and raft-lock is not a cache: use SET key value NX PX milliseconds");
    }

    /** Like {@link #run}, for a command outside a script, whose result nothing computes with. */
    Object runForReply() {
        return switch (command) {
            case "TTL" -> branch.ttlForReply(singleKey(), SECOND_MILLIS);
            case "PTTL" -> branch.ttlForReply(singleKey(), 1);
            case "HGET" -> hasField(3) ? new LuaValues.StoredCount(key(1)) : false;
            default -> run();
        };
    }

    Object run() {
        branch.spendSteps(arguments.size());
        return switch (command) {
            case "SET" -> set();
            case "SETNX", "MSETNX" -> setIfAllFree(command.equals("SETNX") ? 3 : Integer.MAX_VALUE);
            case "SETEX" -> setWithExpiry(SECOND_MILLIS);
            case "PSETEX" -> setWithExpiry(1);
            case "MSET" -> setAll();
            case "GET" -> branch.value(singleKey());
            case "MGET" -> new LuaValues.Table(allKeys().stream().map(branch::value).toList());
            case "GETRANGE" -> getRange();
            case "EXISTS" -> countKeys(branch::exists);
            case "TTL" -> branch.ttl(singleKey(), SECOND_MILLIS);
            case "PTTL" -> branch.ttl(singleKey(), 1);
            case "EXPIRE" -> expire(SECOND_MILLIS);
            case "PEXPIRE" -> expire(1);
            case "DEL", "UNLINK" -> isReceiptDeletion() ? 0.0 : countKeys(this::delete);
            case "HEXISTS" -> hasField(3) ? 1.0 : 0.0;
            case "HINCRBY" -> changeCount();
            case "HGET" -> throw new UnsupportedScript("calls HGET");
            case "RAFTLOCK.TOKEN" -> token();
            case "GETDEL" -> getAndDelete();
            case "SELECT" -> select();
            case "DELEX" -> deleteIfEqual();
            default -> throw Refusal.notALockCommand(command);
        };
    }

    /** As {@link #run}, but an unknown command makes the calling script unsupported. */
    Object runInScript() {
        if (!isAllowedInScripts(command)) {
            throw new UnsupportedScript("calls " + Words.excerpt(command));
        }
        return run();
    }

    /**
     * A receipt outlives its client's DEL, since a delayed copy of the release may still arrive.
     */
    private boolean isReceiptDeletion() {
        return arguments.size() == 2 && RedissonNames.isReceipt(word(1));
    }

    /** Whether the key is a hash with the given field. Its only field is the key's value. */
    private boolean hasField(int words) {
        requireCount(words, words);
        if (branch.hasChanged(key(1))) {
            throw new UnsupportedScript("calls %s on a key that it has changed".formatted(command));
        }
        return branch.hadCountAbove(key(1), Words.toValue(word(2)), 0);
    }

    private Object changeCount() {
        boolean isHolder = hasField(4);
        int key = key(1);
        Bytes field = Words.toValue(word(2));
        long amount = Words.integer(word(3));
        if (isHolder && Math.abs(amount) == 1) {
            branch.count(key, amount == 1 ? Action.INCREMENT : Action.DECREMENT, field);
            return new LuaValues.Count(key, field, amount);
        }
        if (amount != 1 || branch.exists(key)) {
            throw new UnsupportedScript("uses a hash other than to count the holds of one owner");
        }
        branch.count(key, Action.TAKE_COUNTED, field);
        return 1.0;
    }

    private Object token() {
        requireCount(3, 3);
        return hasValue(key(1), word(2)) ? new LuaValues.Token(key(1), Reply.NIL) : false;
    }

    private Object set() {
        requireCount(3, Integer.MAX_VALUE);
        String condition = "";
        String expectedValue = "";
        long millis = NO_EXPIRY;
        for (int index = 3; index < arguments.size(); index++) {
            String option = Words.upper(word(index));
            boolean hasOperand = index + 1 < arguments.size();
            if ((option.equals("NX") || option.equals("XX")) && condition.isEmpty()) {
                condition = option;
            } else if (option.equals("IFEQ") && condition.isEmpty() && hasOperand) {
                condition = option;
                expectedValue = word(++index);
            } else if ((option.equals("EX") || option.equals("PX"))
                    && millis == NO_EXPIRY
                    && hasOperand) {
                millis = expiry(++index, option.equals("EX") ? SECOND_MILLIS : 1);
            } else {
                throw Refusal.byPolicy(
                        "SET takes one of NX, XX and IFEQ value, and one of EX seconds and PX milliseconds");
            }
        }
        int key = key(1);
        Bytes value = Words.toValue(word(2));
        boolean isConditionMet =
                switch (condition) {
                    case "NX" -> !branch.exists(key);
                    case "XX" -> branch.isKey(key);
                    case "IFEQ" -> hasValue(key, expectedValue);
                    default -> requireKnownHolder(key);
                };
        if (!isConditionMet) {
            return false;
        }
        branch.set(key, value, millis);
        return ok();
    }

    /**
     * Refuses a write unless the branch has found the key free, or has matched its value or
     * version. Always returns true, so that it can serve as the condition of a SET.
     */
    private boolean requireKnownHolder(int key) {
        if (!branch.knowsHolder(key)) {
            throw unconditionalSet();
        }
        return true;
    }

    private Object setWithExpiry(long unitMillis) {
        requireCount(4, 4);
        int key = key(1);
        long millis = expiry(2, unitMillis);
        requireKnownHolder(key);
        branch.set(key, Words.toValue(word(3)), millis);
        return ok();
    }

    private Object setIfAllFree(int maxWords) {
        requireCount(3, maxWords);
        if (keysOfPairs().stream().anyMatch(branch::exists)) {
            return 0.0;
        }
        setAll();
        return 1.0;
    }

    private Object setAll() {
        List<Integer> keys = keysOfPairs();
        for (int pair = 0; pair < keys.size(); pair++) {
            requireKnownHolder(keys.get(pair));
            branch.set(keys.get(pair), Words.toValue(word(2 * pair + 2)), NO_EXPIRY);
        }
        return ok();
    }

    private List<Integer> keysOfPairs() {
        // An even word count means that the last key has no value. In that case, pass a maximum of
        // 0 so that the check fails.
        requireCount(3, arguments.size() % 2 == 1 ? Integer.MAX_VALUE : 0);
        return keysEvery(2);
    }

    private Object getRange() {
        requireCount(4, 4);
        int key = key(1);
        long lastIndex = Words.integer(word(3));
        if (Words.integer(word(2)) != 0
                || lastIndex < 0
                || lastIndex >= KeyTransaction.MAX_VALUE_BYTES) {
            throw new UnsupportedScript("reads a part of a value other than its prefix");
        }
        Object value = branch.value(key);
        if (value instanceof String text) {
            return text.substring(0, (int) Math.min(text.length(), lastIndex + 1));
        }
        return value.equals(false) ? "" : new LuaValues.Prefix(key, (int) lastIndex + 1);
    }

    private Object expire(long unitMillis) {
        requireCount(3, Integer.MAX_VALUE);
        if (arguments.size() > 3) {
            throw Refusal.byPolicy("%s takes no options here: leave them out".formatted(command));
        }
        int key = key(1);
        LuaValues.@Nullable Ttl ttl =
                unitMillis == 1 && arguments.get(2) instanceof LuaValues.Ttl remainingTtl
                        ? remainingTtl
                        : null;
        long millis = ttl == null ? millis(2, unitMillis) : 0;
        if (!branch.isKey(key)) {
            return 0.0;
        }
        if (ttl != null) {
            branch.prolong(key, ttl);
        } else if (millis > 0) {
            branch.expire(key, millis);
        } else {
            branch.delete(key);
        }
        return 1.0;
    }

    private boolean delete(int key) {
        boolean isKey = branch.isKey(key);
        if (isKey) {
            branch.delete(key);
        }
        return isKey;
    }

    private Object getAndDelete() {
        int key = singleKey();
        Object value = branch.value(key);
        boolean _ = delete(key);
        return value;
    }

    private Object select() {
        requireCount(2, 2);
        if (Words.integer(word(1)) != branch.database()) {
            throw Refusal.byPolicy(
                    "a script or transaction may select only the database of its connection: select the database when connecting");
        }
        return ok();
    }

    private Object deleteIfEqual() {
        requireCount(2, 4);
        if (arguments.size() > 2 && (arguments.size() < 4 || !word(2).equalsIgnoreCase("IFEQ"))) {
            throw Refusal.byPolicy("DELEX takes a key, and optionally IFEQ value");
        }
        int key = key(1);
        return (arguments.size() == 2 || hasValue(key, word(3))) && delete(key) ? 1.0 : 0.0;
    }

    private boolean hasValue(int key, String expectedValue) {
        Object value = branch.value(key);
        return value instanceof LuaValues.StoredValue
                ? branch.hadValue(key, expectedValue)
                : value.equals(expectedValue);
    }

    private long expiry(int index, long unitMillis) {
        long millis = millis(index, unitMillis);
        if (millis <= 0) {
            throw invalidExpiry();
        }
        return millis;
    }

    private long millis(int index, long unitMillis) {
        long time = Words.integer(word(index));
        if (Math.abs(time) > MAX_TIME) {
            throw invalidExpiry();
        }
        return time * unitMillis;
    }

    private Refusal invalidExpiry() {
        return new Refusal(
                "ERR invalid expire time in '%s' command"
                        .formatted(command.toLowerCase(Locale.ROOT)));
    }

    private int singleKey() {
        requireCount(2, 2);
        return key(1);
    }

    private List<Integer> allKeys() {
        requireCount(2, Integer.MAX_VALUE);
        return keysEvery(1);
    }

    private List<Integer> keysEvery(int words) {
        List<Integer> keys = new ArrayList<>();
        for (int index = 1; index < arguments.size(); index += words) {
            keys.add(key(index));
        }
        return keys;
    }

    private double countKeys(IntPredicate predicate) {
        int count = 0;
        for (int key : allKeys()) {
            count += predicate.test(key) ? 1 : 0;
        }
        return count;
    }

    private int key(int index) {
        return branch.key(word(index));
    }

    private String word(int index) {
        return LuaValues.text(arguments.get(index));
    }

    private void requireCount(int min, int max) {
        if (arguments.size() < min || arguments.size() > max) {
            throw Words.wrongCount(List.of(command));
        }
    }

    private static Status ok() {
        return new Status(false, "OK");
    }
}
