package io.raftlock.server.redis;

import java.time.Duration;
import java.util.List;

/**
 * Evaluates the commands of a script that acquires Redisson's fenced lock, whose keys are the lock
 * and its token counter. The counter is not stored: incrementing it yields the lock's fencing
 * token.
 */
record FencedCalls(Branch branch, String lock, String counter) {
    /**
     * The PTTL of a lock that has no expiry, such as a Java client's. Redisson would take the usual
     * -1 for a grant. A waiter sleeps for this long unless it is woken.
     */
    private static final double ENDLESS_TTL_MILLIS = (double) Duration.ofHours(1).toMillis();

    static boolean isFencedAcquire(List<String> keys) {
        return keys.size() == 2 && RedissonNames.isTokenCounterOf(keys.get(0), keys.get(1));
    }

    Object run(String command, List<Object> arguments) {
        // Recognising the counter takes time in proportion to its name.
        branch.spendSteps(1 + counter.length() / 64);
        if (command.equals("INCR") && arguments.size() == 2 && counter.equals(arguments.get(1))) {
            return branch.tokenOfAcquire(branch.key(lock));
        }
        Object result = new KeyCalls(branch, arguments).runInScript();
        return command.equals("PTTL") && result.equals((double) Branch.PERSISTENT)
                ? ENDLESS_TTL_MILLIS
                : result;
    }
}
