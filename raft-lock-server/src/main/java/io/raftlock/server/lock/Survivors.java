package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The sessionless state that survives a restore from a backup. The restored cluster's clock starts
 * at 0, and each deadline keeps its remaining time, because the age of the backup is unknown.
 */
public final class Survivors {
    private final Snapshot backup;

    public Survivors(Snapshot backup) {
        this.backup = backup;
    }

    /** Returns the permit counts of resized semaphores. */
    public List<SemaphoreLimit> limits() {
        return backup.limits().stream()
                .map(
                        limit ->
                                new SemaphoreLimit(
                                        limit.name(),
                                        limit.permits(),
                                        limit.client(),
                                        remainingMillis(limit.deadlineMillis())))
                .toList();
    }

    /**
     * Returns the latches that have been counted down. A backup in an older format may also contain
     * latches that were only read; those are omitted.
     */
    public List<LatchRecord> latches() {
        return backup.latches().stream()
                .filter(latch -> latch.remaining() < latch.count())
                .map(
                        latch ->
                                new LatchRecord(
                                        latch.name(),
                                        latch.count(),
                                        latch.remaining(),
                                        latch.client(),
                                        remainingMillis(latch.deadlineMillis())))
                .toList();
    }

    /**
     * Returns the locks that stay reserved when all sessions end.
     *
     * @param epochBase the offset that the restored cluster adds to all its tokens
     */
    public List<LockRecord> reservations(long epochBase) {
        long token = Epoch.tokenOfRestoredReservation(epochBase);
        Access access = new Access(backup.users());
        Map<SessionId, String> clients = new LinkedHashMap<>();
        for (SessionRecord session : backup.sessions()) {
            clients.put(session.id(), session.clientName(access));
        }
        List<LockRecord> reservations = new ArrayList<>();
        for (LockRecord lock : backup.locks()) {
            for (Grant hold : lock.holds()) {
                Grant reservation =
                        hold.remainingReservation(
                                backup.clockMillis(), clients.get(hold.claim().session()));
                if (reservation != null) {
                    reservations.add(
                            new LockRecord(
                                    lock.name(),
                                    restoredReservation(reservation, token),
                                    List.of()));
                }
            }
        }
        return reservations;
    }

    private Grant restoredReservation(Grant reservation, long token) {
        Handover handover = reservation.handover();
        return new Grant(
                reservation.claim(),
                token,
                0,
                remainingMillis(reservation.deadlineMillis()),
                SpareTokens.NONE,
                handover == null
                        ? null
                        : new Handover(
                                handover.client(),
                                remainingMillis(handover.minEndMillis()),
                                null,
                                handover.value(),
                                handover.count()));
    }

    private long remainingMillis(long deadlineMillis) {
        return deadlineMillis == 0 ? 0 : Math.max(1, deadlineMillis - backup.clockMillis());
    }
}
