package io.raftlock.server.history;

import static io.raftlock.server.config.PrintableText.quoted;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.SessionId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Logs a rate-limited warning when a holder loses its lock. Owned by the apply thread. */
public final class LossLog {
    static final int LINES_PER_MINUTE = 100;

    /**
     * The limit per session and minute, so that a session with many locks does not hide the losses
     * of others.
     */
    static final int LINES_PER_SESSION = 10;

    private static final Logger LOG = LoggerFactory.getLogger(LossLog.class);
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Map<SessionId, Integer> linesBySession = new HashMap<>();
    private int lines;
    private long minuteBeganNanos;
    private boolean hasWarnedOfRateLimit;

    /** Logs a lost hold, unless a rate limit has been reached. */
    public void lost(HoldRecord hold, long nowNanos) {
        if (lines == 0 || nowNanos - minuteBeganNanos >= MINUTE_NANOS) {
            minuteBeganNanos = nowNanos;
            lines = 0;
            hasWarnedOfRateLimit = false;
            linesBySession.clear();
        }
        if (lines < LINES_PER_MINUTE
                && linesBySession.getOrDefault(hold.session(), 0) < LINES_PER_SESSION) {
            lines++;
            linesBySession.merge(hold.session(), 1, Integer::sum);
            LOG.warn(
                    "lock {} was lost by {}{}, token {}: {}",
                    quoted(hold.name().value()),
                    holder(hold),
                    hold.user().isEmpty() ? "" : ", user " + quoted(hold.user()),
                    hold.token(),
                    cause(hold));
        } else if (!hasWarnedOfRateLimit) {
            hasWarnedOfRateLimit = true;
            LOG.warn(
                    "too many lost locks in this minute to log them all: see raft-lock history --lost");
        }
    }

    private static String holder(HoldRecord hold) {
        ClientMetadata client = hold.client();
        return hold.session().value() == 0
                ? "%s (%s)".formatted(quoted(client.name()), hold.kind().word())
                : "%s on %s, pid %s, session %s"
                        .formatted(
                                quoted(client.name()),
                                quoted(client.host()),
                                client.pid(),
                                hold.session());
    }

    /** Returns why a hold ended, with the operator's name and reason in quotes. */
    public static String cause(HoldRecord hold) {
        return hold.outcomeText()
                + (hold.forcedBy().isEmpty() ? "" : " by " + quoted(hold.forcedBy()))
                + (hold.reason().isEmpty() ? "" : ": " + quoted(hold.reason()));
    }
}
