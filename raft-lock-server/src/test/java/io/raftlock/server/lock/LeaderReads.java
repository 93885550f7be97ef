package io.raftlock.server.lock;

import static io.raftlock.server.lock.BulkLog.mutex;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

/** What the leader reads between entries, for its timers, its answers and its lists. */
final class LeaderReads {
    private static final int PAGE = 10;

    private LeaderReads() {}

    /** Measures the reads, with a lock in use and a session that are part of the crowd. */
    static void measure(WorkMeter meter, LockName name, SessionId session) {
        long now = meter.log().clockMillis();
        Request.Acquire acquire =
                new Request.Acquire(session, Long.MAX_VALUE, 0, true, mutex(name.value(), -1));
        meter.read("overdueHolds", state -> state.overdueHolds(now, PAGE));
        meter.read("hasDeferredWork", state -> state.hasDeferredWork(now));
        meter.read("hasDeadlines", LockStateMachine::hasDeadlines);
        meter.read("longestQueue", LockStateMachine::longestQueue);
        meter.read("footprintBytes", LockStateMachine::footprintBytes);
        meter.read("addsState", state -> state.addsState(Command.of(acquire)));
        meter.read("wouldQueue", state -> state.wouldQueue(acquire));
        meter.read("cachedHolds", state -> state.cachedHolds(acquire, acquire.lock().names()));
        meter.read("claimState", state -> state.claimState(session, 600));
        meter.read("oldestHold", state -> state.oldestHold(name));
        meter.read(
                "recalls", state -> state.recalls(session, 0, SessionRecalls.MAX_PER_KEEP_ALIVE));
        meter.read("one lock", state -> state.inventory().lock(name, PAGE));
        meter.read(
                "awaited locks",
                state -> state.inventory().awaited(any -> true, PAGE, any -> true));
        meter.read("stored entries", state -> state.inventory().stored("", any -> true));
        meter.read("sessions", state -> state.inventory().sessions(0, any -> 0L, any -> true));
        meter.read(
                "locks",
                state ->
                        LockScan.read(0, reader -> reader.accept(state.inventory()))
                                .offer(any -> true, any -> true));
    }
}
