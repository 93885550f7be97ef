package io.raftlock.protocol;

import java.util.Comparator;
import java.util.function.ToLongFunction;

/**
 * How busy a lock has been in the last minutes. Internal, not public API.
 *
 * @param failedTries tries that found it taken, and waits that were given up
 * @param waitedMillis by all its waiters together
 */
public record LockActivity(LockName name, long grants, long failedTries, long waitedMillis) {

    /** What locks are ranked by. */
    public enum Measure implements HoldRecord.Coded {
        GRANTS(1),
        FAILED_TRIES(2),
        WAITING(3);

        private final int code;

        Measure(int code) {
            this.code = code;
        }

        @Override
        public int code() {
            return code;
        }

        public long of(LockActivity lock) {
            return switch (this) {
                case GRANTS -> lock.grants;
                case FAILED_TRIES -> lock.failedTries;
                case WAITING -> lock.waitedMillis;
            };
        }

        public Comparator<LockActivity> highestFirst() {
            ToLongFunction<LockActivity> value = this::of;
            return Comparator.comparingLong(value).reversed().thenComparing(LockActivity::name);
        }
    }
}
