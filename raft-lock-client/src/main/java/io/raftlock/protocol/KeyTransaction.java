package io.raftlock.protocol;

import java.util.ArrayList;
import java.util.List;

/**
 * What one command or script of the Redis port does to locks. A key is a hold without a session,
 * with a value. All tests see the locks as they are before the first step. Since version 3.
 *
 * @param keys distinct names, to which tests and steps refer by index
 * @param steps of which at most one for each name may apply
 * @param readsValues whether the {@link KeyResult} has the values
 */
public record KeyTransaction(
        List<LockName> keys, List<Test> tests, List<Step> steps, boolean readsValues) {
    public static final int MAX_KEYS = 8;
    public static final int MAX_TESTS = 32;
    public static final int MAX_STEPS = 32;
    public static final int MAX_VALUE_BYTES = 512;

    /** In place of an expiry. */
    public static final long NO_EXPIRY = 0;

    /** In place of a value that a test or a step does not need. */
    public static final Bytes NO_VALUE = new Bytes(new byte[0]);

    /**
     * @throws IllegalArgumentException if a limit is exceeded, or an index or a time is invalid
     */
    public KeyTransaction {
        keys = List.copyOf(keys);
        tests = List.copyOf(tests);
        steps = List.copyOf(steps);
        require(keys.size() <= MAX_KEYS && tests.size() <= MAX_TESTS && steps.size() <= MAX_STEPS);
        for (int at = 0; at < keys.size(); at++) {
            require(keys.indexOf(keys.get(at)) == at);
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

    /** Returns the names that it takes if they are free and its tests agree. */
    public List<LockName> taken() {
        List<LockName> taken = new ArrayList<>(1);
        for (Step step : steps) {
            if (step.change().action() == Action.TAKE) {
                taken.add(keys.get(step.change().key()));
            }
        }
        return taken;
    }

    /** Whether a test needs protocol version 4 and log format 7. */
    public boolean comparesVersions() {
        for (Test test : tests) {
            if (test.check() == Check.VERSION_IS) {
                return true;
            }
        }
        return false;
    }

    /** A question about one name. */
    public record Test(int key, Check check, Bytes value, long millis) {
        public Test {
            require(key >= 0 && value.length() <= MAX_VALUE_BYTES);
        }
    }

    /** What a {@link Test} asks. All but {@link #EXISTS} are false for other holds than keys. */
    public enum Check {
        /** The name is in use in any way. */
        EXISTS(1),
        IS_KEY(2),
        VALUE_IS(3),
        VALUE_STARTS_WITH(4),
        /** The key has an expiry, and less than that many milliseconds are left. */
        TTL_BELOW(5),
        /** See {@link KeyVersion#toTest}. Since version 4 and log format 7. */
        VERSION_IS(6);

        private final int code;

        Check(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /**
         * Returns the constant with this code.
         *
         * @throws ProtocolException if the code is unknown
         */
        public static Check of(int code) {
            for (Check check : values()) {
                if (check.code == code) {
                    return check;
                }
            }
            throw new ProtocolException("unknown check " + code);
        }
    }

    /** Tests that must be true, and tests that must be false. Bit 0 is the first test. */
    public record Guard(long ifTrue, long ifFalse) {
        public static final Guard ALWAYS = new Guard(0, 0);

        /** Whether it agrees with these results; see {@link KeyResult#trueTests}. */
        public boolean admits(long trueTests) {
            return (trueTests & ifTrue) == ifTrue && (trueTests & ifFalse) == 0;
        }
    }

    /** A change that is made if its guard agrees. */
    public record Step(Guard guard, Change change) {}

    /**
     * A change of one name.
     *
     * @param millis from when the request takes effect, or {@link #NO_EXPIRY}
     */
    public record Change(int key, Action action, Bytes value, long millis) {
        public Change {
            require(key >= 0 && value.length() <= MAX_VALUE_BYTES && millis >= 0);
        }
    }

    /** What a {@link Change} does. If the name is not as it needs, nothing at all is changed. */
    public enum Action {
        /** Makes a key of a free name. */
        TAKE(1),
        /** Sets the value and the expiry of a key. Another value gets a new token. */
        REPLACE(2),
        DELETE(3),
        /** Sets the expiry of a key. */
        EXPIRE(4),
        /** Adds to the time that a key has left. */
        PROLONG(5),
        /** Makes a key of a mutex that the session holds, with the same token. */
        ADOPT(6);

        private final int code;

        Action(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /**
         * Returns the constant with this code.
         *
         * @throws ProtocolException if the code is unknown
         */
        public static Action of(int code) {
            for (Action action : values()) {
                if (action.code == code) {
                    return action;
                }
            }
            throw new ProtocolException("unknown action " + code);
        }
    }
}
