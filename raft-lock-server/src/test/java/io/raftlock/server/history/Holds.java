package io.raftlock.server.history;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.HoldRecord.Outcome;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.LogPosition;

import java.util.List;

/** Makes the holds and entries that a state machine would report. */
final class Holds {
    private Holds() {}

    static long position(long index) {
        return LogPosition.of(index, 0).value();
    }

    /** Returns a hold that was granted in the previous entry. */
    static HoldRecord hold(
            long index, String name, long beganMillis, long endedMillis, Outcome outcome) {
        return hold(index, position(index - 1), name, beganMillis, endedMillis, outcome);
    }

    static HoldRecord hold(
            long index,
            long token,
            String name,
            long beganMillis,
            long endedMillis,
            Outcome outcome) {
        return new HoldRecord(
                new HoldRecord.Id(position(index), 0),
                new LockName(name),
                HoldRecord.Kind.MUTEX,
                token,
                token,
                new SessionId(index),
                new ClientMetadata("job", "host", 1),
                "",
                "",
                beganMillis,
                endedMillis,
                false,
                outcome,
                "",
                "");
    }

    static AppliedEntry entry(long index, long term, long clockMillis, HoldRecord... ended) {
        AppliedEntry entry = new AppliedEntry();
        entry.previousPosition = position(index - 1);
        entry.position = position(index);
        entry.term = term;
        entry.clockMillis = clockMillis;
        entry.endedHolds.addAll(List.of(ended));
        return entry;
    }
}
