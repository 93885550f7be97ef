package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.HandOffLimits;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.server.lock.LogPosition;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A client that waits is not passed over beyond the limits: once the holder knows of it, the lock
 * is handed off for a bounded number of turns and a bounded time. That the lock then goes to the
 * head of the queue is invariant 13.
 */
final class HandOffCheck extends Check {
    HandOffCheck() {
        super(
                24,
                "local hand-off",
                "while another client waits, a lock is handed off only within its limits",
                "hand-offs while another client waited");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Scan scan =
                new Scan(
                        evidence,
                        new RecallArrivals(evidence),
                        new TakeTimes(evidence),
                        new UnreliableClocks(evidence),
                        findings);
        takesOfRecalledHolds(evidence).forEach(scan::check);
    }

    /** Returns the takes with local hand-off of each recalled hold, in order of their tokens. */
    private static Map<LoggedHold, List<Operation>> takesOfRecalledHolds(Evidence evidence) {
        Map<LoggedHold, List<Operation>> takes = new LinkedHashMap<>();
        for (Operation call : evidence.history().operations()) {
            if (call.action() == Action.HAND_OFF_LOCK && call.isOk()) {
                LoggedHold held = evidence.ledger().holdCovering(call.lock(), call.token());
                if (held != null && evidence.ledger().recalled(held).isPresent()) {
                    takes.computeIfAbsent(held, any -> new ArrayList<>()).add(call);
                }
            }
        }
        takes.values().forEach(each -> each.sort(Comparator.comparingLong(Operation::token)));
        return takes;
    }

    private record Scan(
            Evidence evidence,
            RecallArrivals arrivals,
            TakeTimes times,
            UnreliableClocks clocks,
            Findings findings) {
        void check(LoggedHold held, List<Operation> takes) {
            long knownNanos = knownNanos(held, takes.get(0));
            int turns = 0;
            for (Operation take : takes) {
                long takenNanos = times.earliestNanos(take, held);
                if (take.token() == held.token() || takenNanos < knownNanos) {
                    continue;
                }
                findings.examined();
                long lateNanos = takenNanos - knownNanos;
                if (++turns > HandOffLimits.TURNS) {
                    report(take, "was hand-off number %d".formatted(turns), held);
                } else if (lateNanos > HandOffLimits.TIME.toNanos()
                        && !clocks.wereUnreliable(take.client(), knownNanos, takenNanos)) {
                    report(take, "came at least %,d us".formatted(lateNanos / 1_000), held);
                }
            }
        }

        /** If others wait when the lock is granted, the recall arrives ahead of the grant. */
        private long knownNanos(LoggedHold held, Operation firstTake) {
            long recalled = evidence.ledger().recalled(held).orElseThrow();
            return recalled / LogPosition.MAX_BATCH == held.granted() / LogPosition.MAX_BATCH
                    ? firstTake.returnedNanos()
                    : arrivals.latestNanos(held);
        }

        private void report(Operation take, String what, LoggedHold held) {
            findings.add(
                    "%s %s after the recall of the %s had arrived".formatted(take, what, held),
                    take.returnedNanos(),
                    take.call());
        }
    }
}
