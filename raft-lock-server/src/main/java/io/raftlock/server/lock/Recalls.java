package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Issues {@link SpareTokens} for cached locks, asks clients to give such locks back (a {@link
 * Recall}) when others request them, and applies forced releases. Owned by the state machine.
 */
final class Recalls {

    static final Outcome.Refused RESERVATION_NEEDS_GRACE =
            new Outcome.Refused(
                    ErrorCode.CHANGE_REFUSED,
                    "the holder of a reservation or Redis key cannot be notified: say how long it may still be working, with --grace (graceMillis over HTTP)");
    private final Sessions sessions;
    private final Locks locks;
    private final Rules rules;
    private final HoldReports reports;
    private final PendingDeadlines pendingDeadlines;

    /** Holds that have asked for spare tokens in the entry that is being applied. */
    private final List<Claim> tokenRequests = new ArrayList<>();

    Recalls(
            Sessions sessions,
            Locks locks,
            Rules rules,
            HoldReports reports,
            PendingDeadlines pendingDeadlines) {
        this.pendingDeadlines = pendingDeadlines;
        this.rules = rules;
        this.sessions = sessions;
        this.locks = locks;
        this.reports = reports;
    }

    /**
     * Marks the hold to get spare tokens at the end of the entry, if its client caches the lock.
     */
    void requestSpareTokens(Claim claim) {
        if (claim.lock().terms().isCached()) {
            tokenRequests.add(claim);
        }
    }

    /**
     * Issues the log entry's unused positions as spare tokens to the holds that asked for them.
     * Spare tokens exceed every token granted in the entry, so a hold that has already ended must
     * not get any. If the lock has waiters, a hold gets tokens only if it is a {@linkplain
     * Claim#isProxy proxy} for several callers in its client. Such a hold is then recalled at once.
     */
    void issueSpareTokens(SpareTokens spareTokens, List<Notice> notices) {
        List<Notice> recallNotices = new ArrayList<>(0);
        for (Claim claim : tokenRequests) {
            Lock lock = locks.find(claim.name());
            boolean hasWaiters = lock != null && lock.waiterCount() > 0;
            Grant hold =
                    lock == null || (hasWaiters && !claim.isProxy()) ? null : lock.grantOf(claim);
            if (hold != null
                    && !spareTokens.isEmpty()
                    && !hold.hasDeadline()
                    && recallOf(claim) == null) {
                locks.replace(hold, hold.withSpareTokens(spareTokens));
                if (hasWaiters) {
                    recallNotices.add(recallCached(hold));
                }
            }
        }
        // A client must see the recall before the grant, because its limit on hand-offs
        // (passing the lock between its own callers) applies only once the recall has arrived.
        notices.addAll(0, recallNotices);
        tokenRequests.clear();
    }

    /** Returns the cached holds that block a request for the given locks. */
    List<Grant> cachedHolds(List<LockName> names) {
        if (locks.totals().cachedCount() == 0) {
            return List.of();
        }
        List<Grant> cachedHolds = new ArrayList<>();
        for (LockName name : names) {
            Grant hold = locks.oldestGrant(name);
            if (hold != null && hold.isCached()) {
                cachedHolds.add(hold);
            }
        }
        return Collections.unmodifiableList(cachedHolds);
    }

    /** Recalls each of the given locks that is cached. */
    void recall(List<LockName> names, List<Notice> notices) {
        for (Grant hold : cachedHolds(names)) {
            if (recallOf(hold.claim()) == null) {
                notices.add(recallCached(hold));
            }
        }
    }

    /**
     * Sets a deadline for the selected holds and notifies their holders. Repeating the command
     * never postpones the deadline.
     *
     * <p>Without a grace period, a holder is told to stop at once, and its hold lasts until it
     * releases the lock, but at most until {@linkplain PendingDeadlines its lease has ended}.
     */
    Outcome forceRelease(
            LogPosition position,
            Command.ForceRelease force,
            long clockMillis,
            List<Notice> notices) {
        boolean waitsForHolder = force.graceMillis() == Request.ForceRelease.UNTIL_HEARD;
        if (!RequestBounds.isGracePeriod(force.graceMillis())
                || (waitsForHolder && !rules.waitsForForcedHolders())) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }

        Lock lock = locks.find(force.name());
        if (lock != null && isAmbiguous(force, lock)) {
            return new Outcome.Refused(
                    ErrorCode.CHANGE_REFUSED,
                    "several holds share this token: name the session of the one to release");
        }
        List<Grant> holds = lock == null ? List.of() : selectHolds(force, lock);
        if (waitsForHolder && holds.stream().anyMatch(Grant::isReservation)) {
            return RESERVATION_NEEDS_GRACE;
        }

        long noticeIndex =
                waitsForHolder && rules.startsDeadlinesAfterNotice() ? position.index() : 0;
        for (Grant hold : holds) {
            if (hold.isReservation()) {
                revokeReservation(hold, clockMillis, force.graceMillis(), force.reason());
                continue;
            }

            Claim claim = hold.claim();
            long graceEndMillis =
                    clockMillis
                            + (waitsForHolder
                                    ? sessions.get(claim.session()).ttlMillis()
                                    : Math.max(1, force.graceMillis()));
            Recall oldRecall = recallOf(claim);
            boolean isSooner =
                    oldRecall == null
                            || !oldRecall.isForced()
                            || graceEndMillis < oldRecall.graceEndMillis();
            reports.recordForcedRelease(hold, force.reason(), isSooner);
            if (isSooner) {
                Recall recall =
                        new Recall(
                                claim.number(),
                                hold.token(),
                                graceEndMillis,
                                /* isEnforced= */ false,
                                waitsForHolder,
                                noticeIndex);
                force(hold, recall);
                notices.add(new Notice.HoldRecalled(claim.session(), recall, force.reason()));
            }
        }

        return holds.isEmpty()
                ? new Outcome.Refused(ErrorCode.NOT_HOLDER, noHolderMessage(force))
                : new Outcome.Done();
    }

    /** Ends a reservation or Redis key after the grace period, unless it ends sooner anyway. */
    void revokeReservation(Grant reservation, long clockMillis, long graceMillis, String reason) {
        long endMillis = clockMillis + Math.max(1, graceMillis);
        reports.recordForcedRelease(reservation, reason, !reservation.isExpired(endMillis));
        // Drop the reservation's secret or the Redis key's value, so that no client can evade the
        // release by reclaiming or extending the hold.
        locks.replace(reservation, reservation.asRevoked(endMillis));
    }

    /** Sets the deadline of a forced release, unless its hold has ended or a later one set it. */
    void startDeadline(Session session, PendingDeadlines.Pending pending, long clockMillis) {
        Recall recall = session.recalls().of(pending.number());
        if (recall != null && recall.noticeIndex() == pending.noticeIndex()) {
            Claim claim = Objects.requireNonNull(session.claim(pending.number()));
            force(
                    Objects.requireNonNull(locks.grantOf(claim)),
                    new Recall(
                            recall.number(),
                            recall.token(),
                            clockMillis + session.ttlMillis(),
                            /* isEnforced= */ false,
                            /* isImmediate= */ true));
        }
    }

    private void force(Grant hold, Recall recall) {
        SessionId session = hold.claim().session();
        sessions.get(session).recalls().put(recall);
        if (recall.isDeadlinePending()) {
            pendingDeadlines.add(recall.noticeIndex(), session, recall.number());
        } else if (!hold.isCached() && !hold.isExpired(recall.deadlineMillis())) {
            // A cached hold gets no deadline: a client that missed the recall would keep using the
            // lock after the hold had ended.
            locks.replace(hold, hold.withDeadline(recall.deadlineMillis()));
        }
    }

    private boolean isAmbiguous(Command.ForceRelease force, Lock lock) {
        return !rules.isLegacy()
                && force.token() != 0
                && !force.namesSession()
                && lock.withToken(force.token(), 2).size() > 1;
    }

    /** Returns the lock's holds that the forced release selects by token and session. */
    private List<Grant> selectHolds(Command.ForceRelease force, Lock lock) {
        Session session = force.namesSession() ? sessions.find(force.session()) : null;
        // Scan the session's holds or the lock's, whichever are fewer.
        int maxCount = session == null ? Integer.MAX_VALUE : session.holdCount() + 1;
        List<Grant> lockHolds =
                force.token() == 0
                        ? lock.grants(maxCount)
                        : lock.withToken(force.token(), maxCount);
        Stream<Grant> holds =
                session != null && lockHolds.size() == maxCount
                        ? session.holds().stream()
                                .flatMap(claim -> Stream.ofNullable(lock.grantOf(claim)))
                        : lockHolds.stream();
        return holds.filter(force::isFor).toList();
    }

    private static String noHolderMessage(Command.ForceRelease force) {
        String who = force.namesSession() ? "that session does not hold" : "nobody holds";
        return force.token() == 0
                ? who + " the lock"
                : who + " the lock with this token: look at it again";
    }

    private Notice.HoldRecalled recallCached(Grant hold) {
        Claim claim = hold.claim();
        Recall recall =
                new Recall(
                        claim.number(),
                        hold.token(),
                        /* graceEndMillis= */ 0,
                        /* isEnforced= */ false);
        sessions.get(claim.session()).recalls().put(recall);
        return new Notice.HoldRecalled(claim.session(), recall, /* reason= */ "");
    }

    private @Nullable Recall recallOf(Claim claim) {
        return sessions.get(claim.session()).recalls().of(claim.number());
    }
}
