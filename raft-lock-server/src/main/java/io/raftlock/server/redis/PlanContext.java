package io.raftlock.server.redis;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Check;
import io.raftlock.protocol.KeyTransaction.Guard;
import io.raftlock.protocol.KeyTransaction.Test;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The state shared by all branches of a {@link Plan}: the keys, the tests on those keys, and the
 * remaining budget of evaluation steps.
 */
final class PlanContext {
    static final int MAX_STEPS = 100_000;

    private final KeyNames names;
    private final List<LockName> keys = new ArrayList<>(1);
    private final List<Test> tests = new ArrayList<>(2);
    private int stepsLeft;

    // Each branch asks for the same keys and receipts, which are expensive to decode and hash.
    private final Map<String, Integer> keysByWord = new HashMap<>(2);
    private final Map<List<String>, Bytes> receiptIds = new HashMap<>(4);

    PlanContext(KeyNames names, int maxSteps) {
        stepsLeft = maxSteps;
        this.names = names;
    }

    KeyNames names() {
        return names;
    }

    List<LockName> keys() {
        return keys;
    }

    List<Test> tests() {
        return tests;
    }

    void spendSteps(int steps) {
        stepsLeft -= steps;
        if (stepsLeft < 0) {
            throw new UnsupportedScript("has too many loops or branches");
        }
    }

    /**
     * A collision of these 64 bits would skip a release, so that the lock is held until it expires.
     */
    Bytes receiptId(String name, String result) {
        return receiptIds.computeIfAbsent(
                List.of(name, result), _ -> shortHash(names.database() + name + result));
    }

    private static Bytes shortHash(String text) {
        return new Bytes(Arrays.copyOf(Words.sha1(text), Long.BYTES));
    }

    int key(String word) {
        return keysByWord.computeIfAbsent(word, _ -> key(names.lockNameOf(word)));
    }

    /** Returns the index of a key, adding the key if it is new. */
    int key(LockName name) {
        int index = keys.indexOf(name);
        if (index >= 0) {
            return index;
        }
        if (keys.size() == KeyTransaction.MAX_KEYS) {
            throw Refusal.byPolicy(
                    "a command or script may use at most %s keys: send several"
                            .formatted(KeyTransaction.MAX_KEYS));
        }
        keys.add(name);
        return keys.size() - 1;
    }

    /** Returns the bit that represents a test in a {@link Guard}, adding the test if it is new. */
    long bitOf(Test test) {
        if (!tests.contains(test)) {
            if (tests.size() == KeyTransaction.MAX_TESTS) {
                throw new UnsupportedScript("has too many conditions");
            }
            tests.add(test);
        }
        return 1L << tests.indexOf(test);
    }

    /**
     * Returns the result that a test must have under these assumptions, or null if it is undecided.
     */
    @Nullable Boolean impliedResult(Test test, Guard assumptions) {
        for (int i = 0; i < tests.size(); i++) {
            Test other = tests.get(i);
            if (other.key() != test.key()) {
                continue;
            }
            if (isSet(assumptions.ifTrue(), i) && (implies(other, test) || excludes(other, test))) {
                return implies(other, test);
            }
            if (isSet(assumptions.ifFalse(), i) && implies(test, other)) {
                return false;
            }
        }
        return null;
    }

    /**
     * Whether the assumptions establish that the key is free, or that it has a given value, value
     * prefix or version.
     */
    boolean identifiesHolder(int key, Guard assumptions) {
        for (int i = 0; i < tests.size(); i++) {
            Test test = tests.get(i);
            boolean isIdentified =
                    test.check() == Check.EXISTS
                            ? isSet(assumptions.ifFalse(), i)
                            : isSet(assumptions.ifTrue(), i)
                                    && (isValueTest(test) || test.check() == Check.VERSION_IS);
            if (test.key() == key && isIdentified) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSet(long bits, int testIndex) {
        return (bits >>> testIndex & 1) != 0;
    }

    private static boolean isValueTest(Test test) {
        return test.check() == Check.VALUE_IS || test.check() == Check.VALUE_STARTS_WITH;
    }

    /** Whether {@code test} must pass if {@code premise} passes on the same key. */
    private static boolean implies(Test premise, Test test) {
        if (premise.check() == Check.HAS_RECEIPT) {
            return premise.equals(test);
        }
        return switch (test.check()) {
            case EXISTS -> true;
            case IS_KEY -> premise.check() != Check.EXISTS;
            case VALUE_IS, VERSION_IS, HAS_RECEIPT -> premise.equals(test);
            case COUNT_ABOVE ->
                    premise.check() == Check.COUNT_ABOVE
                            && premise.value().equals(test.value())
                            && premise.millis() >= test.millis();
            case VALUE_STARTS_WITH ->
                    isValueTest(premise) && premise.value().startsWith(test.value());
            case TTL_BELOW ->
                    premise.check() == Check.TTL_BELOW && premise.millis() <= test.millis();
        };
    }

    /** Whether {@code test} must fail if {@code premise} passes on the same key. */
    private static boolean excludes(Test premise, Test test) {
        return premise.check() == Check.VALUE_IS && isValueTest(test) && !implies(premise, test);
    }
}
