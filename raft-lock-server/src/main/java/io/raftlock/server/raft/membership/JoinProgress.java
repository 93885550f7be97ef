package io.raftlock.server.raft.membership;

import io.raftlock.protocol.OneLine;
import io.raftlock.server.logging.LogThrottle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Logs why one member's join makes no progress. Owned by one thread. */
public final class JoinProgress {
    private static final Logger LOG = LoggerFactory.getLogger(JoinProgress.class);

    static final Duration STALLED_AFTER = Duration.ofSeconds(10);
    static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private final String memberId;
    private final LogThrottle warnings = new LogThrottle(LOG_INTERVAL);
    private long lastIndex;
    private long lastProgressNanos;

    JoinProgress(String memberId, long nowNanos) {
        this.memberId = memberId;
        lastProgressNanos = nowNanos;
    }

    /** Warns if the last index that the member has acknowledged has stood still for too long. */
    void check(long acknowledgedIndex, Supplier<String> reason, long nowNanos) {
        if (acknowledgedIndex != lastIndex) {
            lastIndex = acknowledgedIndex;
            lastProgressNanos = nowNanos;
        }
        long stalledNanos = nowNanos - lastProgressNanos;
        if (stalledNanos >= STALLED_AFTER.toNanos() && warnings.tryAcquire(nowNanos)) {
            LOG.warn(
                    "The join of {} has made no progress for {} s: {}",
                    memberId,
                    TimeUnit.NANOSECONDS.toSeconds(stalledNanos),
                    OneLine.of(reason.get()));
        }
    }
}
