package io.raftlock.server.net;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.session.NodeClock;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Measures the time from the arrival of an acquire to its grant. Written by the apply thread; any
 * thread may ask when a wait began.
 */
final class AcquireTimes {
    /** The arrival times of waiting acquires, by session and request number. */
    private final Map<SessionId, Map<Long, Long>> arrivals = new ConcurrentHashMap<>();

    private final NodeClock clock;
    private LongConsumer latencyObserver = nanos -> {};

    AcquireTimes(NodeClock clock) {
        this.clock = clock;
    }

    void setLatencyObserver(LongConsumer observer) {
        latencyObserver = observer;
    }

    /** Reports the latency of an immediate grant, or records the arrival of a queued acquire. */
    void recordOutcome(Request.Acquire acquire, Outcome outcome, long arrivalNanos) {
        if (outcome instanceof Outcome.Granted) {
            latencyObserver.accept(clock.nanos() - arrivalNanos);
        } else if (outcome instanceof Outcome.Queued) {
            arrivals.computeIfAbsent(acquire.session(), session -> new ConcurrentHashMap<>())
                    .putIfAbsent(acquire.number(), arrivalNanos);
        }
    }

    void waitEnded(SessionId session, long number, boolean isGranted) {
        Map<Long, Long> sessionArrivals = arrivals.get(session);
        Long arrivalNanos = sessionArrivals == null ? null : sessionArrivals.remove(number);
        if (arrivalNanos != null && isGranted) {
            latencyObserver.accept(clock.nanos() - arrivalNanos);
        }
    }

    /**
     * Returns the cluster time at which this leader first received a waiting acquire, or 0 if that
     * time is unknown.
     *
     * @param clockMillis the current cluster time
     */
    long waitingSinceMillis(Claim wait, long clockMillis) {
        Long arrivalNanos = arrivals.getOrDefault(wait.session(), Map.of()).get(wait.number());
        return arrivalNanos == null
                ? 0
                : Math.max(
                        1,
                        clockMillis - TimeUnit.NANOSECONDS.toMillis(clock.nanos() - arrivalNanos));
    }

    void sessionEnded(SessionId session) {
        arrivals.remove(session);
    }

    void clear() {
        arrivals.clear();
    }
}
