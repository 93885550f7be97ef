package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.LoggedForce;
import io.raftlock.chaos.ledger.LoggedHold;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Until when clients were entitled to rely on their holds. That is for as long as their guards
 * confirmed them, unless the cluster ended a hold by force and could not notify its holder. Such a
 * holder can rely on the grace period alone.
 */
final class Leases {

    /** How long a client may need to reconnect after a fault. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private Leases() {}

    /** Returns that time for the hold of a call, or empty if its guard never confirmed it. */
    static OptionalLong reliedOnUntil(Operation call, Evidence evidence) {
        OptionalLong confirmed = evidence.history().confirmedUntil(call);
        List<LoggedHold> holds = evidence.holdsOf(call);
        if (confirmed.isEmpty() || holds.isEmpty() || holds.get(0).how() != EndReason.FORCED) {
            return confirmed;
        }
        long until = confirmed.getAsLong();
        int trustedPercent = 100 - evidence.settings().ttlSlackPercent();
        for (LoggedForce force : evidence.ledger().forcesOf(holds.get(0))) {
            Operation asked = evidence.history().operation(force.call());
            if (asked != null && !wasNotified(call, asked, until, evidence.history())) {
                long graceNanos = TimeUnit.MILLISECONDS.toNanos(force.graceMillis());
                until = Math.min(until, asked.invokedNanos() + graceNanos * trustedPercent / 100);
            }
        }
        return until > call.returnedNanos() ? OptionalLong.of(until) : OptionalLong.empty();
    }

    /**
     * Redis and HTTP clients are never notified, and others for certain only on a healthy
     * connection.
     */
    private static boolean wasNotified(
            Operation holder, Operation force, long untilNanos, RunHistory history) {
        long fromNanos = force.invokedNanos() - RECONNECT_NANOS;
        return !holder.isOfRedis()
                && !history.isOverHttp(holder)
                && history.faults().stream().noneMatch(each -> each.touches(fromNanos, untilNanos))
                && history.stalls().within(fromNanos, untilNanos).isZero()
                && !history.wasOverloaded(fromNanos, untilNanos);
    }
}
