package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.LoggedHold;

import java.util.HashMap;
import java.util.Map;

/** No cached lock is taken after its recall has arrived, other than by a local hand-off. */
final class RecallCheck extends Check {

    RecallCheck() {
        super(
                23,
                "recalls",
                "no cached lock is acquired after its recall has arrived",
                "cached acquires of recalled holds");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        RecallArrivals arrivals = new RecallArrivals(evidence);
        Map<LoggedHold, Long> arrivedBy = new HashMap<>();
        for (Operation take : evidence.history().operations()) {
            LoggedHold held = evidence.takenAgainBy(take);
            if (held == null
                    || take.action() == Event.Action.HAND_OFF_LOCK
                    || evidence.ledger().recalled(held).isEmpty()) {
                continue;
            }
            findings.examined();
            long arrived = arrivedBy.computeIfAbsent(held, arrivals::latestNanos);
            if (take.invokedNanos() > arrived) {
                findings.add(
                        "%s took the lock at least %,d us after the recall of the %s had arrived"
                                .formatted(take, (take.invokedNanos() - arrived) / 1_000, held),
                        take.invokedNanos(),
                        take.call());
            }
        }
    }
}
