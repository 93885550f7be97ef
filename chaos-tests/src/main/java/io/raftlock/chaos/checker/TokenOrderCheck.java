package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Operation;

import java.util.List;

/** The history of each mutex is linearizable in the order of its tokens. */
final class TokenOrderCheck extends Check {
    TokenOrderCheck() {
        super(
                2,
                "responses match the tokens",
                "the order of tokens explains all responses about each mutex",
                "operations");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        evidence.history()
                .byLock()
                .forEach(
                        (lock, calls) -> {
                            if (evidence.ledger().isSimpleMutex(lock)) {
                                check(lock, calls, evidence, findings);
                            }
                        });
    }

    private static void check(
            String lock, List<Operation> calls, Evidence evidence, Findings findings) {
        List<MutexOp> ops = MutexHistory.of(lock, calls, evidence);
        findings.examined(ops.size());
        switch (TokenOrder.check(ops)) {
            case VALID -> {}
            case INVALID ->
                    findings.add("the order of tokens does not explain the answers about " + lock);
            case UNKNOWN -> findings.undecided(lock + ": an answer has two explanations");
        }
    }
}
