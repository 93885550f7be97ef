package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.session.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/** Tracks the newest log format that all members can read. For use by any thread. */
final class CommonFormat {
    static final Response.Refused NOT_YET =
            new Response.Refused(ErrorCode.BUSY, RefusalText.FORMAT_UNKNOWN);

    /**
     * The time allowed for a new leader to learn which formats the members support. Their formats
     * are unknown when a cluster first starts, so during this period clients are told to retry
     * rather than to upgrade the nodes.
     */
    private static final long DISCOVERY_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ReplicatedLog log;
    private final NodeClock clock;

    /**
     * When this node last became the leader. The initial value is far enough in the past that the
     * discovery period has already ended.
     */
    private volatile long leaderSinceNanos;

    /** The newest format that all members are known to support. Never decreases. */
    private volatile int knownFormat = Snapshot.FIRST_FORMAT;

    CommonFormat(ReplicatedLog log, NodeClock clock) {
        this.log = log;
        this.clock = clock;
        leaderSinceNanos = clock.nanos() - DISCOVERY_PERIOD_NANOS;
    }

    void leaderStarted() {
        leaderSinceNanos = clock.nanos();
    }

    boolean supports(int format) {
        if (format > knownFormat) {
            knownFormat = log.read(LockStateMachine::format);
        }
        return format <= knownFormat;
    }

    /** Returns why the command cannot be proposed, or null if it can. */
    Response.@Nullable Refused refusalIfUnsupported(Command command) {
        if (!supports(Snapshot.OLDEST_WRITTEN_FORMAT)) {
            return NOT_YET;
        }
        if (supports(command.requiredFormat())) {
            return null;
        }
        return clock.nanos() - leaderSinceNanos < DISCOVERY_PERIOD_NANOS
                ? NOT_YET
                : new Response.Refused(ErrorCode.UNSUPPORTED_VERSION, RefusalText.NODE_TOO_OLD);
    }
}
