package io.raftlock.server.net;

import io.raftlock.protocol.OneLine;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Lines for all that was denied and all that administrators did: who, from where, what. For use by
 * any thread.
 */
final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.raftlock.audit");
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Refusals of one user that get a line, in a minute. */
    static final int MAX_LINES = 100;

    /** Strangers choose their names, so all names after these share one count. */
    private static final int MAX_NAMES = 100;

    private static final String OTHERS = "";

    private final Map<String, Integer> refusals = new HashMap<>();
    private long minuteBeganNanos = System.nanoTime();

    /**
     * @param by name of the user, or what else showed that the caller may do that
     */
    void done(String by, Caller caller, String what) {
        LOG.info("{} from {}: {}", OneLine.of(by), caller.address(), OneLine.of(what));
    }

    void denied(Caller to, String why) {
        int count = count(to.name(), System.nanoTime());
        if (count <= MAX_LINES) {
            LOG.warn(
                    "denied {} from {}: {}{}",
                    OneLine.of(to.name()),
                    to.address(),
                    OneLine.of(why),
                    count < MAX_LINES ? "" : "; further refusals in this minute are not logged");
        }
    }

    private synchronized int count(String name, long nowNanos) {
        if (nowNanos - minuteBeganNanos >= MINUTE_NANOS) {
            minuteBeganNanos = nowNanos;
            refusals.clear();
        }
        boolean isCounted = refusals.containsKey(name) || refusals.size() < MAX_NAMES;
        return refusals.merge(isCounted ? name : OTHERS, 1, Integer::sum);
    }
}
