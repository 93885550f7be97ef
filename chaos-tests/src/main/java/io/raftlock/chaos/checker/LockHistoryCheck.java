package io.raftlock.chaos.checker;

/** The lock history of each node agrees with the log. See {@link HistoryComparison}. */
final class LockHistoryCheck extends Check {

    LockHistoryCheck() {
        super(
                33,
                "lock history",
                "no node's history invents or duplicates a hold, or omits a loss"
                        + " outside its gaps",
                "records");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        HistoryComparison.Counts counts = HistoryComparison.run(evidence, findings::add);
        findings.examined(counts.records());
    }
}
