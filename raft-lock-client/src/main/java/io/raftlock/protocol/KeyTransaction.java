package io.raftlock.protocol;

import java.util.ArrayList;
import java.util.List;

/**
 * The lock operations of one Redis command or script. A <em>key</em> is a hold that has a value and
 * no session. All tests see the locks as they are before the first step.
 *
 * <p>A key can have a <em>count</em>, which makes it reentrant. A transaction can also leave a
 * <em>receipt</em>: a number by which a resent command recognises that it has already taken effect.
 *
 * @param keys distinct names, to which tests and steps refer by index
 * @param steps the guarded changes; at most one may apply to each name, apart from a receipt
 * @param readsValues whether the {@link KeyResult} includes the values
 */
public record KeyTransaction(
        List<LockName> keys, List<Test> tests, List<Step> steps, boolean readsValues) {
    public static final int MAX_KEYS = 8;
    public static final int MAX_TESTS = 32;
    public static final int MAX_STEPS = 32;
    public static final int MAX_VALUE_BYTES = 512;

    /** Indicates that a key does not expire. */
    public static final long NO_EXPIRY = 0;

    /** The placeholder for a test or step that needs no value. */
    public static final Bytes NO_VALUE = new Bytes(new byte[0]);

    /**
     * Validates the transaction.
     *
     * @throws IllegalArgumentException if a limit is exceeded, or an index or a time is invalid
     */
    public KeyTransaction {
        keys = List.copyOf(keys);
        tests = List.copyOf(tests);
        steps = List.copyOf(steps);
        require(keys.size() <= MAX_KEYS && tests.size() <= MAX_TESTS && steps.size() <= MAX_STEPS);
        for (int index = 0; index < keys.size(); index++) {
            require(keys.indexOf(keys.get(index)) == index);
        }
        for (Test test : tests) {
            require(test.key() < keys.size());
        }
        for (Step step : steps) {
            require(step.change().key() < keys.size());
        }
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException("a key transaction is out of bounds");
        }
    }

    /**
     * Returns the names under which the transaction tries to {@linkplain Action#TAKE create} keys.
     * A key is created only if its name is free and the step's guard is satisfied.
     */
    public List<LockName> taken() {
        List<LockName> taken = new ArrayList<>(1);
        for (Step step : steps) {
            if (step.change().action().takesFreeName()) {
                taken.add(keys.get(step.change().key()));
            }
        }
        return taken;
    }

    /** Whether any test is a {@link Check#VERSION_IS}, which needs log format 7. */
    public boolean comparesVersions() {
        for (Test test : tests) {
            if (test.check() == Check.VERSION_IS) {
                return true;
            }
        }
        return false;
    }

    /** Whether counts or receipts are used, which need log format 8. */
    public boolean usesCounts() {
        for (Test test : tests) {
            if (test.check() == Check.COUNT_ABOVE || test.check() == Check.HAS_RECEIPT) {
                return true;
            }
        }
        for (Step step : steps) {
            Action action = step.change().action();
            if (action.changesCount() || action == Action.KEEP_RECEIPT) {
                return true;
            }
        }
        return false;
    }

    /** Whether the count of this key is tested. If so, the result has it in place of the value. */
    public boolean testsCountOf(int key) {
        return tests.stream()
                .anyMatch(test -> test.key() == key && test.check() == Check.COUNT_ABOVE);
    }

    /** A condition on the name at index {@code key} of the transaction's names. */
    public record Test(int key, Check check, Bytes value, long millis) {
        public Test {
            require(key >= 0 && value.length() <= MAX_VALUE_BYTES);
            require(check != Check.HAS_RECEIPT || value.length() == Long.BYTES);
        }
    }

    /**
     * What a {@link Test} checks. If the name has a hold that is not a key, every check except
     * {@link #EXISTS} and {@link #HAS_RECEIPT} is false.
     */
    public enum Check {
        /** The name is in use in any way. */
        EXISTS(1),
        IS_KEY(2),
        VALUE_IS(3),
        VALUE_STARTS_WITH(4),
        /** The key has an expiry, and its TTL is less than the test's {@code millis}. */
        TTL_BELOW(5),
        /**
         * The key has a given token and deadline; see {@link KeyVersion#toTest} and log format 7.
         */
        VERSION_IS(6),
        /** The key has the value, and a count greater than the test's {@code millis}. */
        COUNT_ABOVE(7),
        /** The cluster has kept the receipt that the eight bytes of the value identify. */
        HAS_RECEIPT(8);

        private final int code;

        Check(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }

    /**
     * The condition of a step, as bit masks of the tests that must be true and of those that must
     * be false. Bit 0 is the first test.
     */
    public record Guard(long ifTrue, long ifFalse) {
        public static final Guard ALWAYS = new Guard(0, 0);

        /** Whether these test results satisfy the guard; see {@link KeyResult#trueTests}. */
        public boolean admits(long trueTests) {
            return (trueTests & ifTrue) == ifTrue && (trueTests & ifFalse) == 0;
        }
    }

    /** A change that is made if its guard is satisfied. */
    public record Step(Guard guard, Change change) {}

    /**
     * A change to the name at index {@code key} of the transaction's names.
     *
     * @param millis the duration, counted from when the request takes effect, or {@link #NO_EXPIRY}
     */
    public record Change(int key, Action action, Bytes value, long millis) {
        public Change {
            require(key >= 0 && value.length() <= MAX_VALUE_BYTES && millis >= 0);
            require(action != Action.KEEP_RECEIPT || value.length() == Long.BYTES);
        }
    }

    /**
     * What a {@link Change} does. If its precondition fails, the whole transaction has no effect.
     */
    public enum Action {
        /** Creates a key under a free name. */
        TAKE(1),
        /** Sets the value and the expiry of a key. A different value gets a new token. */
        REPLACE(2),
        DELETE(3),
        /** Sets the expiry of a key. */
        EXPIRE(4),
        /** Adds to the time that a key has left. */
        PROLONG(5),
        /** Converts a mutex that the session holds into a key with the same token. */
        ADOPT(6),
        /** Creates a key with a count of 1 under a free name. */
        TAKE_COUNTED(7),
        /** Adds 1 to the count of a key, and sets its expiry. */
        INCREMENT(8),
        /** Subtracts 1 from a count of at least 2, and sets the key's expiry. */
        DECREMENT(9),
        /** Keeps the receipt that the eight bytes of the value identify. Changes no key. */
        KEEP_RECEIPT(10);

        private final int code;

        Action(int code) {
            this.code = code;
        }

        public boolean takesFreeName() {
            return this == TAKE || this == TAKE_COUNTED;
        }

        public boolean changesCount() {
            return this == TAKE_COUNTED || this == INCREMENT || this == DECREMENT;
        }

        public int code() {
            return code;
        }
    }
}
