package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.SessionSeen;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.LoggedHold;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Each take of a cached lock has a new and higher token, which the log gave to a hold of its
 * client, and lies within that hold. None begins while its session is suspect. That no two takes
 * overlap is invariant 11.
 */
final class CachedTakeCheck extends Check {
    CachedTakeCheck() {
        super(
                22,
                "cached locks",
                "a cached lock is acquired within its hold, with an increasing token from the log",
                "cached acquires");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Scan scan =
                new Scan(
                        evidence,
                        new PositionTimes(LogPositions.of(evidence)),
                        new TakeTimes(evidence),
                        lastSuspicions(evidence),
                        new UnreliableClocks(evidence),
                        findings);
        for (List<Operation> calls : evidence.history().byLock().values()) {
            if (calls.stream().anyMatch(Operation::isCached)) {
                List<Operation> granted =
                        calls.stream()
                                .filter(Operation::isGranted)
                                .sorted(Comparator.comparingLong(Operation::token))
                                .toList();
                granted.stream().filter(Operation::isCached).forEach(scan::checkHold);
                scan.checkOrder(granted);
            }
        }
    }

    /** The time from the report that a session is suspect to the report that it is lost. */
    private record Suspicion(long fromNanos, long toNanos) {}

    /**
     * Returns the suspicions that ended with the loss, by session. The others prove nothing: a
     * client hands out locks again before it reports the recovery.
     */
    private static Map<Long, Suspicion> lastSuspicions(Evidence evidence) {
        Map<Long, SessionSeen> latest = new HashMap<>();
        Map<Long, Suspicion> suspicions = new HashMap<>();
        for (SessionSeen seen : evidence.history().all(SessionSeen.class).toList()) {
            SessionSeen before = latest.put(seen.session(), seen);
            if (seen.state().equals("LOST") && before != null && before.state().equals("SUSPECT")) {
                suspicions.put(seen.session(), new Suspicion(before.atNanos(), seen.atNanos()));
            }
        }
        return suspicions;
    }

    private record Scan(
            Evidence evidence,
            PositionTimes times,
            TakeTimes takes,
            Map<Long, Suspicion> suspicions,
            UnreliableClocks clocks,
            Findings findings) {
        void checkHold(Operation take) {
            findings.examined();
            LoggedHold held = evidence.ledger().holdCovering(take.lock(), take.token());
            if (held == null || !evidence.isOfClient(held, take.client())) {
                report(take, "which the log has not given to its client");
                return;
            }
            long takenNanos = takes.earliestNanos(take, held);
            Suspicion suspicion = suspicions.get(held.session());
            if (suspicion != null
                    && take.token() != held.token()
                    && takenNanos > suspicion.fromNanos
                    && takenNanos < suspicion.toNanos) {
                report(take, "although its session was suspect");
            }
            long usedNanos = evidence.history().confirmedUntil(take).orElse(takenNanos);
            long endedBy = times.appliedByNanos(held.ended());
            if (usedNanos > endedBy && !clocks.wereUnreliable(take.client(), endedBy, usedNanos)) {
                report(
                        take,
                        "and had the lock %,d ms after the log had ended its hold: %s"
                                .formatted((usedNanos - endedBy) / 1_000_000, held.how()));
            }
        }

        void checkOrder(List<Operation> byToken) {
            Operation latest = null;
            long before = 0;
            for (Operation call : byToken) {
                if (call.token() == before) {
                    report(call, "which another call got too");
                } else if (latest != null
                        && call.returnedNanos() < latest.invokedNanos()
                        && !clocks.wereUnreliable(
                                latest.client(), call.returnedNanos(), latest.invokedNanos())) {
                    report(latest, "although %s had got %d before".formatted(call, call.token()));
                }
                before = call.token();
                if (latest == null || call.invokedNanos() > latest.invokedNanos()) {
                    latest = call;
                }
            }
        }

        private void report(Operation take, String wrong) {
            findings.add(
                    "%s got token %d, %s".formatted(take, take.token(), wrong),
                    take.returnedNanos(),
                    take.call());
        }
    }
}
