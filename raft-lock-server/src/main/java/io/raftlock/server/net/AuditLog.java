package io.raftlock.server.net;

import io.raftlock.protocol.OneLine;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Logs denied requests and administrative actions, with the caller's name and address. For use by
 * any thread.
 */
final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.raftlock.audit");
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The maximum number of denials logged per user per minute. */
    static final int MAX_DENIALS_PER_MINUTE = 100;

    /**
     * The number of names counted separately. Further names share one counter, because
     * unauthenticated callers can choose any name.
     */
    private static final int MAX_COUNTED_NAMES = 100;

    private static final String OVERFLOW_KEY = "";

    private final Map<String, Integer> denialsByName = new HashMap<>();
    private long minuteStartNanos = System.nanoTime();

    /**
     * Logs an administrative action.
     *
     * @param actor the name of the user, or of the credential that authorized the action
     */
    void done(String actor, Caller caller, String action) {
        LOG.info("{} from {}: {}", OneLine.of(actor), caller.address(), OneLine.of(action));
    }

    /** Logs a denied request, subject to the rate limit of {@link #MAX_DENIALS_PER_MINUTE}. */
    void denied(Caller caller, String reason) {
        int count = countDenial(caller.name(), System.nanoTime());
        if (count <= MAX_DENIALS_PER_MINUTE) {
            LOG.warn(
                    "denied {} from {}: {}{}",
                    OneLine.of(caller.name()),
                    caller.address(),
                    OneLine.of(reason),
                    count < MAX_DENIALS_PER_MINUTE
                            ? ""
                            : "; further refusals in this minute are not logged");
        }
    }

    private synchronized int countDenial(String name, long nowNanos) {
        if (nowNanos - minuteStartNanos >= MINUTE_NANOS) {
            minuteStartNanos = nowNanos;
            denialsByName.clear();
        }
        boolean hasOwnCounter =
                denialsByName.containsKey(name) || denialsByName.size() < MAX_COUNTED_NAMES;
        return denialsByName.merge(hasOwnCounter ? name : OVERFLOW_KEY, 1, Integer::sum);
    }
}
