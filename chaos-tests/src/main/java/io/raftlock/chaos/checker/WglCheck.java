package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Operation;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The history of each mutex is linearizable, according to a search that does not use the log. If a
 * lock has too many calls, only the first ones are checked. Later returns are ignored, so that a
 * part of a linearizable history stays linearizable.
 */
final class WglCheck extends Check {
    WglCheck() {
        super(
                2,
                "responses are linearizable",
                "a search finds an order of calls that explains all responses about the busiest"
                        + " mutexes",
                "operations");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Comparator<Map.Entry<String, List<Operation>>> bySize =
                Comparator.comparingInt(entry -> -entry.getValue().size());
        evidence.history().byLock().entrySet().stream()
                .filter(entry -> evidence.ledger().isSimpleMutex(entry.getKey()))
                .sorted(bySize.thenComparing(Map.Entry::getKey))
                .limit(evidence.settings().wgl().locks())
                .forEach(entry -> check(entry.getKey(), entry.getValue(), evidence, findings));
    }

    private static void check(
            String lock, List<Operation> calls, Evidence evidence, Findings findings) {
        CheckSettings.WglBudget budget = evidence.settings().wgl();
        List<MutexOp> ops = firstOf(MutexHistory.of(lock, calls, evidence), budget.calls());
        Wgl.Answer answer = Wgl.search(ops, budget.steps());
        switch (answer.verdict()) {
            case VALID -> findings.examined(ops.size());
            case INVALID -> {
                findings.examined(ops.size());
                report(lock, answer, findings);
            }
            case UNKNOWN -> findings.undecided(lock + ": the search exceeded its limit");
        }
    }

    /** Returns the operations that began first, without returns after the last of these began. */
    static List<MutexOp> firstOf(List<MutexOp> ops, int count) {
        if (ops.size() <= count) {
            return ops;
        }
        long untilNanos =
                ops.stream()
                        .mapToLong(MutexOp::invokedNanos)
                        .sorted()
                        .skip(count)
                        .findFirst()
                        .orElse(0);
        return ops.stream()
                .filter(op -> op.invokedNanos() < untilNanos)
                .map(op -> op.returnedNanos() < untilNanos ? op : unanswered(op))
                .toList();
    }

    private static MutexOp unanswered(MutexOp op) {
        return new MutexOp(op.kind(), op.call(), op.token(), op.invokedNanos(), Operation.NEVER);
    }

    private static void report(String lock, Wgl.Answer answer, Findings findings) {
        MutexOp stuck = answer.stuckAt();
        if (stuck == null) {
            findings.add("no order explains the answers about " + lock);
            return;
        }
        findings.add(
                "no order explains the answers about %s: none gets past %s with token %d (call %d)"
                        .formatted(lock, stuck.kind(), stuck.token(), stuck.call()),
                stuck.invokedNanos(),
                stuck.call());
    }
}
