package io.raftlock.server.net;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Makes room at the memory limit by proposing to discard the old answers of HTTP sessions. For use
 * by any thread.
 */
final class AnswerDiscards {
    /** Bounds the work of a log entry, since a session can have thousands of answers. */
    private static final int MAX_IN_FLIGHT = 4;

    /**
     * This fraction of the limit is kept free, so that callers need not wait for discards, and
     * answers alone do not raise the memory alert.
     */
    private static final int LIMIT_PER_HEADROOM = 4;

    private final ReplicatedLog log;
    private final long limitBytes;
    private final AtomicInteger inFlight = new AtomicInteger();
    private volatile boolean isDue;

    AnswerDiscards(ReplicatedLog log, long limitBytes) {
        this.log = log;
        this.limitBytes = limitBytes;
    }

    /** Must be called after each change to the state, from within {@link ReplicatedLog#read}. */
    void observe(LockStateMachine state) {
        isDue = !dueSessions(state).isEmpty();
    }

    /** Whether the state last observed is short of room, and has answers to discard. */
    boolean isDue() {
        return isDue;
    }

    private List<SessionId> dueSessions(LockStateMachine state) {
        // A state that fitted into the releases before format 8 keeps its whole retry windows.
        boolean needsRoom =
                state.footprintBytes() >= limitBytes - limitBytes / LIMIT_PER_HEADROOM
                        && state.uncompactedFootprintBytes() >= limitBytes;
        return needsRoom ? state.requests().withOldAnswers(MAX_IN_FLIGHT) : List.of();
    }

    /** Starts discarding if it is due, and continues until there is room or nothing is left. */
    void proposeIfDue() {
        if (!isDue || inFlight.get() > 0) {
            return;
        }
        List<SessionId> sessions = log.read(this::dueSessions);
        if (inFlight.compareAndSet(0, sessions.size())) {
            sessions.forEach(
                    each -> log.propose(new Command.DiscardAnswers(each), this::completed));
        }
    }

    private void completed(Verdict verdict) {
        if (inFlight.decrementAndGet() == 0 && verdict instanceof Verdict.Done) {
            proposeIfDue();
        }
    }
}
