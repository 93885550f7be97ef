package io.raftlock.chaos.checker;

import static io.raftlock.chaos.history.Operation.NEVER;

import io.raftlock.chaos.checker.LogPositions.Placed;
import io.raftlock.chaos.history.Event.Noted;
import io.raftlock.chaos.history.Event.SessionSeen;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.Ledger;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.SessionLife;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * No session expires before its client has been silent for the whole TTL. Keep-alives are in no
 * log, so the check relies on other evidence:
 *
 * <ul>
 *   <li>by the clients' clock: an expiry is wrong if it was applied less than a TTL after the
 *       client began a call that is earlier in the log. It was applied at the latest when any call
 *       with a later position in the log was answered;
 *   <li>by the guard: a client's guard must not confirm a hold after the log has ended the session
 *       or the hold. The guard counts from the last confirmed keep-alive, so this covers
 *       keep-alives;
 *   <li>by the cluster clock: an expiry is wrong if its timestamp is less than a TTL after that of
 *       the session's last command. The leader may have received that command earlier, by at most
 *       the duration of the call;
 *   <li>by reports of clients: a session that they saw expire must have expired in the log, and
 *       must not end before its lease.
 * </ul>
 *
 * <p>It misses an early expiry if the session sent only keep-alives, its client did not ask the
 * guard afterwards, and no other call was answered in between.
 */
final class ExpiryCheck extends Check {
    private static final String EXPIRED = "SESSION_EXPIRED";
    private static final String EARLY = "early-expiry";

    /** Timestamps and TTLs are rounded to milliseconds, and a tick can be early by this much. */
    private static final long ROUNDING_MILLIS = 2;

    ExpiryCheck() {
        super(
                10,
                "no early expiry",
                "no session or lease expires before its client has been silent for the whole TTL",
                "sessions, ended holds and reports");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Scan scan = new Scan(evidence, findings);
        evidence.ledger().sessions().values().forEach(scan::session);
        evidence.ledger().holds().values().forEach(holds -> holds.forEach(scan::hold));
        evidence.history().all(SessionSeen.class).forEach(scan::reported);
        evidence.history().all(Noted.class).forEach(scan::noted);
    }

    /** The state of one check of a run. */
    private static final class Scan {
        private final Evidence evidence;
        private final Ledger ledger;
        private final Findings findings;
        private final UnreliableClocks clocks;
        private final PositionTimes times;
        private final Map<Long, Placed> lastPlaces = new HashMap<>();

        Scan(Evidence evidence, Findings findings) {
            this.evidence = evidence;
            this.findings = findings;
            ledger = evidence.ledger();
            clocks = new UnreliableClocks(evidence);
            List<Placed> placed = LogPositions.of(evidence);
            times = new PositionTimes(placed);
            placed.stream().filter(each -> !each.call().isOfRedis()).forEach(this::remember);
        }

        /** Keeps the call of each session that began last. */
        private void remember(Placed placed) {
            long session = sessionOf(placed.call());
            lastPlaces.merge(
                    session,
                    placed,
                    (one, two) ->
                            one.call().invokedNanos() > two.call().invokedNanos() ? one : two);
        }

        private long sessionOf(Operation call) {
            LoggedHold held =
                    call.isAcquire()
                            ? evidence.holdsOf(call).stream().findFirst().orElse(null)
                            : evidence.releasedBy(call);
            return held == null ? 0 : held.session();
        }

        void session(SessionLife session) {
            findings.examined();
            if (session.how() != EndReason.SESSION_EXPIRED) {
                return;
            }
            long endedBy = times.appliedByNanos(session.ended());
            Placed last = lastPlaces.get(session.id());
            if (last == null || last.position() >= session.ended()) {
                return;
            }
            long begin = last.call().invokedNanos();
            long ttl = shortest(session.ttlMillis());
            if (endedBy != NEVER
                    && endedBy - begin < TimeUnit.MILLISECONDS.toNanos(ttl)
                    && !clocks.wereUnreliable(session.client(), begin, endedBy)) {
                report(
                        "%s was ended by expiry at most %,d ms after %s began; its TTL is %,d ms"
                                .formatted(
                                        session,
                                        (endedBy - begin) / 1_000_000,
                                        last.call(),
                                        session.ttlMillis()),
                        last.call());
            }
            checkClock(session, last, ttl, endedBy == NEVER ? Long.MAX_VALUE : endedBy);
        }

        private void checkClock(SessionLife session, Placed last, long ttl, long endedBy) {
            Operation call = last.call();
            if (last.position() != session.lastCommand()
                    || last.settledNanos() == NEVER
                    || clocks.ofNodesWereUnreliable(call.invokedNanos(), endedBy)) {
                return;
            }
            long took = (last.settledNanos() - call.invokedNanos()) / 1_000_000 + 1;
            long silent =
                    ledger.clockMillis(session.ended()) - ledger.clockMillis(session.lastCommand());
            if (silent < ttl - took - ROUNDING_MILLIS) {
                report(
                        "%s was ended by expiry after %,d ms on the cluster clock; its TTL is %,d ms"
                                .formatted(session, silent, session.ttlMillis()),
                        call);
            }
        }

        private long shortest(long ttlMillis) {
            return ttlMillis * (100 - evidence.settings().ttlSlackPercent()) / 100;
        }

        void hold(LoggedHold held) {
            boolean ranOut =
                    held.how() == EndReason.SESSION_EXPIRED
                            || held.how() == EndReason.MAX_HOLD
                            || held.how() == EndReason.FORCED;
            Operation call = evidence.callOf(held);
            if (!ranOut || call == null) {
                return;
            }
            findings.examined();
            OptionalLong until = Leases.reliedOnUntil(call, evidence);
            long endedBy = times.appliedByNanos(held.ended());
            if (until.isPresent()
                    && until.getAsLong() > endedBy
                    && !clocks.wereUnreliable(
                            call.client(), call.invokedNanos(), until.getAsLong())) {
                report(
                        "the guard of %s still confirmed a hold %,d ms after the log had ended it: %s"
                                .formatted(
                                        call.client(),
                                        (until.getAsLong() - endedBy) / 1_000_000,
                                        held.how()),
                        call);
            }
        }

        void reported(SessionSeen seen) {
            SessionLife session = ledger.sessions().get(seen.session());
            if (session == null || !seen.detail().contains(EXPIRED)) {
                return;
            }
            findings.examined();
            if (session.how() == EndReason.NONE) {
                findings.add(
                        "%s was reported as expired, but is still open in the log"
                                .formatted(session),
                        seen.atNanos());
            }
        }

        /** Clients of the plain protocol track their lease themselves and report early expiries. */
        void noted(Noted noted) {
            if (noted.kind().equals(EARLY)
                    && !clocks.wereUnreliable(noted.where(), noted.atNanos(), noted.atNanos())) {
                findings.add("%s: %s".formatted(noted.where(), noted.text()), noted.atNanos());
            }
        }

        private void report(String what, Operation call) {
            findings.add(what, call.invokedNanos(), call.call());
        }
    }
}
