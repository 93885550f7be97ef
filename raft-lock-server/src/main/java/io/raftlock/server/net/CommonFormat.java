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

/** Which commands all members are known to read. For use by any thread. */
final class CommonFormat {
    /** After the first start of a cluster, its leader needs a moment to hear what all can read. */
    private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ReplicatedLog log;
    private final NodeClock clock;

    /** Since when this node leads, for all that is known; long ago at first. */
    private volatile long leadsSinceNanos;

    /** The newest format that all members are known to read. It only rises. */
    private volatile int known = Snapshot.FIRST_FORMAT;

    CommonFormat(ReplicatedLog log, NodeClock clock) {
        this.log = log;
        this.clock = clock;
        leadsSinceNanos = clock.nanos() - SEARCH_NANOS;
    }

    void leaderStarted() {
        leadsSinceNanos = clock.nanos();
    }

    boolean includes(int format) {
        if (format > known) {
            known = log.read(LockStateMachine::format);
        }
        return format <= known;
    }

    /** Returns why the command cannot be proposed, or null if it can. */
    Response.@Nullable Refused objectionTo(Command command) {
        return objectionTo(command.requiredFormat());
    }

    /** Returns why that format cannot be used, or null if it can. */
    Response.@Nullable Refused objectionTo(int format) {
        if (includes(format)) {
            return null;
        }
        return clock.nanos() - leadsSinceNanos < SEARCH_NANOS
                ? new Response.Refused(ErrorCode.BUSY, RefusalText.FORMAT_UNKNOWN)
                : new Response.Refused(ErrorCode.UNSUPPORTED_VERSION, RefusalText.NODE_TOO_OLD);
    }
}
