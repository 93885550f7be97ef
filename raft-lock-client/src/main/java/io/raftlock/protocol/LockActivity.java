package io.raftlock.protocol;

import java.util.Comparator;
import java.util.function.ToLongFunction;

/**
 * A lock's activity over the last few minutes.
 *
 * @param failedTries the number of acquires that found the lock held and either did not wait or
 *     gave up waiting
 * @param waitedMillis the total wait time of all its waiters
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
