package io.raftlock.server.raft.engine;

import io.raftlock.server.logging.LogThrottle;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Recognises the warnings that the engine logs in every election. They are noise, since the node
 * itself logs who leads. A warning that a member is unreachable is noise only for as long as an
 * election takes. Later, the warning explains why there is no leader, and is logged once a minute.
 * Thread-safe.
 */
public final class ElectionNoise {
    private static final String ENGINE_LOGGER_PREFIX = "com.alipay.sofa.jraft.";

    /** Elections end within this time, unless there is no majority. */
    private static final long ELECTION_MILLIS = 10_000;

    /** Warnings further apart than this belong to different elections. */
    private static final long GAP_MILLIS = 5_000;

    private static final long REPEAT_MILLIS = 60_000;

    /**
     * Routine warnings: late responses, and entries from a leader that does not know yet where a
     * node's log ends. Also each failed attempt to catch up a new member: the node itself logs why
     * a join is stalled. Also a vote that a stopping node no longer saves: the node itself reports
     * any other failure to save one.
     */
    static final List<String> ROUTINE_WARNINGS =
            List.of(
                    "received invalid PreVoteResponse",
                    "received invalid RequestVoteResponse",
                    "received stale RequestVoteResponse",
                    "raise term {} when get",
                    "ignore stale AppendEntriesRequest",
                    "reject term_unmatched AppendEntriesRequest",
                    "process onConfigurationChangeDone",
                    "Fail to add a replicator",
                    "fail to catch up peer",
                    "caughtUp failed",
                    "failed to persist votedFor",
                    "already destroyed, ignore error code");

    /**
     * Fragments of the warnings that a joining node cannot run for election. The engine repeats
     * them after each election timeout, and they are logged once a minute.
     */
    static final List<String> JOINING =
            List.of(
                    "can't do preVote as it is not in conf",
                    "doesn't do preVote when installing snapshot");

    /** Fragments of the warnings that a member is unreachable. */
    static final List<String> UNREACHABLE =
            List.of("channel init failed", "PreVote to {} error", "RequestVote to {} error");

    /**
     * The start of the error logged when a new leader fails to commit the first entry of its term.
     * It is noise if the reason is {@link #STEPPED_DOWN}.
     */
    static final String FIRST_COMMIT_FAILED = "Fail to run ConfigurationChangeDone";

    static final String STEPPED_DOWN = "Leader stepped down";

    private final LogThrottle joiningWarnings = new LogThrottle(Duration.ofMillis(REPEAT_MILLIS));
    private long firstWarningMillis;
    private long lastWarningMillis = Long.MIN_VALUE / 2;
    private long lastLogMillis = Long.MIN_VALUE / 2;

    /**
     * Returns whether a warning or error is noise.
     *
     * @param message the message template, with placeholders
     * @param formattedMessage returns the message with its arguments
     * @param nowMillis the current time, from the same clock on every call
     */
    public synchronized boolean contains(
            String logger, String message, Supplier<String> formattedMessage, long nowMillis) {
        return logger.startsWith(ENGINE_LOGGER_PREFIX)
                && (containsAny(message, ROUTINE_WARNINGS)
                        || (message.startsWith(FIRST_COMMIT_FAILED)
                                && formattedMessage.get().contains(STEPPED_DOWN))
                        || (containsAny(message, JOINING)
                                && !joiningWarnings.tryAcquire(
                                        TimeUnit.MILLISECONDS.toNanos(nowMillis)))
                        || (containsAny(message, UNREACHABLE) && !isWarningDue(nowMillis)));
    }

    private static boolean containsAny(String message, List<String> parts) {
        return parts.stream().anyMatch(message::contains);
    }

    /**
     * Records a warning that a member is unreachable, and returns whether to log it. A warning is
     * logged if such warnings have lasted longer than an election, and none was logged recently.
     */
    private boolean isWarningDue(long nowMillis) {
        if (nowMillis - lastWarningMillis > GAP_MILLIS) {
            firstWarningMillis = nowMillis;
        }
        lastWarningMillis = nowMillis;
        if (nowMillis - firstWarningMillis < ELECTION_MILLIS
                || nowMillis - lastLogMillis < REPEAT_MILLIS) {
            return false;
        }
        lastLogMillis = nowMillis;
        return true;
    }
}
