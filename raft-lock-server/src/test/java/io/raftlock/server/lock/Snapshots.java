package io.raftlock.server.lock;

import io.raftlock.protocol.Quota;

import java.util.List;

/** Creates snapshots in which all that a test leaves out is empty. */
public final class Snapshots {
    private Snapshots() {}

    public static Snapshot of(
            long index,
            long clockMillis,
            long epochBase,
            int format,
            List<SessionRecord> sessions,
            List<LockRecord> locks) {
        return of(index, clockMillis, epochBase, 0, format, Membership.UNKNOWN, sessions, locks);
    }

    public static Snapshot of(
            long index,
            long clockMillis,
            long epochBase,
            long graceEndMillis,
            int format,
            Membership membership,
            List<SessionRecord> sessions,
            List<LockRecord> locks) {
        return of(
                index,
                clockMillis,
                epochBase,
                graceEndMillis,
                format,
                membership,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                sessions,
                locks);
    }

    public static Snapshot of(
            long index,
            long clockMillis,
            long epochBase,
            long graceEndMillis,
            int format,
            Membership membership,
            List<User> users,
            List<Quota> quotas,
            List<SemaphoreLimit> limits,
            List<LatchRecord> latches,
            List<SessionRecord> sessions,
            List<LockRecord> locks) {
        return new Snapshot(
                index,
                clockMillis,
                epochBase,
                graceEndMillis,
                format,
                membership,
                users,
                quotas,
                limits,
                latches,
                sessions,
                locks,
                Deferred.NONE,
                KeyLimits.NONE,
                List.of(),
                0,
                List.of());
    }
}
