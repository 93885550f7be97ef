package io.raftlock.chaos.checker;

import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.Sharing;
import io.raftlock.server.lock.Claim;

import java.util.ArrayList;
import java.util.List;

/** At no position of the log does a lock have owners that exclude each other. */
final class LogExclusionCheck extends Check {
    LogExclusionCheck() {
        super(1, "exclusion", "no lock has conflicting owners at any log position", "holds");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Sharing sharing = evidence.ledger().sharing();
        evidence.ledger().holds().values().forEach(holds -> check(holds, sharing, findings));
        evidence.ledger().anomalies().forEach(findings::add);
    }

    static void check(List<LoggedHold> inOrder, Sharing sharing, Findings findings) {
        List<LoggedHold> open = new ArrayList<>();
        for (LoggedHold held : inOrder) {
            findings.examined();
            open.removeIf(earlier -> earlier.ended() <= held.granted());
            List<Claim> others = open.stream().map(LoggedHold::claim).toList();
            if (!sharing.fits(held.claim(), others, held.granted())) {
                report(held, open, findings);
            }
            open.add(held);
        }
    }

    private static void report(LoggedHold held, List<LoggedHold> open, Findings findings) {
        if (open.isEmpty()) {
            findings.add(
                    "the %s begins although there is no room for it".formatted(held),
                    Violation.NO_TIME,
                    held.call());
        } else {
            findings.add(
                    "the %s begins within the %s".formatted(held, open.get(0)),
                    Violation.NO_TIME,
                    held.call(),
                    open.get(0).call());
        }
    }
}
