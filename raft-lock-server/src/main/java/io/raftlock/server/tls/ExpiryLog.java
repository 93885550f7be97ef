package io.raftlock.server.tls;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Warns of expiring certificates at once, and then daily. Not thread-safe. */
final class ExpiryLog {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryLog.class);
    private static final Duration REPEAT_INTERVAL = Duration.ofDays(1);

    private List<String> lastWarnings = List.of();
    private Instant nextRepeatTime = Instant.MIN;

    void check(CertificateStatus status, Instant now) {
        List<String> warnings = status.expiryWarnings(now);
        if (!warnings.equals(lastWarnings) || !now.isBefore(nextRepeatTime)) {
            warnings.stream().map(CertificateStatus::withRemedy).forEach(LOG::warn);
            lastWarnings = warnings;
            nextRepeatTime = now.plus(REPEAT_INTERVAL);
        }
    }
}
