package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a restored cluster keeps of the state that no session owns. Its clock starts at 0, and each
 * deadline goes on from there: how much time has passed since the copy is not known.
 */
public final class Survivors {
    private final Snapshot copy;

    public Survivors(Snapshot copy) {
        this.copy = copy;
    }

    public List<SemaphoreLimit> limits() {
        return copy.limits().stream()
                .map(
                        limit ->
                                new SemaphoreLimit(
                                        limit.name(),
                                        limit.permits(),
                                        limit.client(),
                                        left(limit.deadlineMillis())))
                .toList();
    }

    /** Returns the latches, without those that an older format has stored for being read. */
    public List<LatchRecord> latches() {
        return copy.latches().stream()
                .filter(latch -> latch.remaining() < latch.count())
                .map(
                        latch ->
                                new LatchRecord(
                                        latch.name(),
                                        latch.count(),
                                        latch.remaining(),
                                        latch.client(),
                                        left(latch.deadlineMillis())))
                .toList();
    }

    /**
     * Returns the locks that stay taken when all sessions end.
     *
     * @param epochBase of the restored cluster
     */
    public List<LockRecord> reservations(long epochBase) {
        long token = Epoch.tokenOfRestoredReservation(epochBase);
        Access access = new Access(copy.users());
        Map<SessionId, String> clients = new LinkedHashMap<>();
        for (SessionRecord session : copy.sessions()) {
            clients.put(session.id(), access.clientName(session.user(), session.metadata()));
        }
        List<LockRecord> reservations = new ArrayList<>();
        for (LockRecord lock : copy.locks()) {
            for (Grant hold : lock.holds()) {
                Grant kept =
                        hold.withoutSession(
                                copy.clockMillis(), clients.get(hold.claim().session()));
                if (kept != null) {
                    reservations.add(
                            new LockRecord(lock.name(), restarted(kept, token), List.of()));
                }
            }
        }
        return reservations;
    }

    private Grant restarted(Grant reservation, long token) {
        Handover handover = reservation.handover();
        return new Grant(
                reservation.claim(),
                token,
                0,
                left(reservation.deadlineMillis()),
                SpareTokens.NONE,
                handover == null
                        ? null
                        : new Handover(
                                handover.client(),
                                left(handover.minEndMillis()),
                                null,
                                handover.value()));
    }

    private long left(long deadlineMillis) {
        return deadlineMillis == 0 ? 0 : Math.max(1, deadlineMillis - copy.clockMillis());
    }
}
