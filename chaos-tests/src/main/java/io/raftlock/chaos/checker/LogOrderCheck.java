package io.raftlock.chaos.checker;

import io.raftlock.chaos.checker.LogPositions.Placed;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.LoggedHold;

import java.util.List;

/**
 * The order of the log is a linearization of all locks: if a call returned before another one
 * began, it is earlier in the log, and a replay of the log gives the same answers.
 *
 * <p>An abandoned timed wait has no position, because its answer says nothing about the lock. A
 * call without an answer has a position but no end.
 */
final class LogOrderCheck extends Check {
    LogOrderCheck() {
        super(
                2,
                "responses match the log",
                "the log's order respects real time, and its replay gives the same responses",
                "calls with a position in the log");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        List<Placed> placed = LogPositions.of(evidence);
        findings.examined(placed.size());
        checkRealTime(placed, findings);
        evidence.history().operations().stream()
                .filter(call -> call.isAcquire() && call.isOk())
                .forEach(call -> checkToken(call, evidence, findings));
    }

    static void checkRealTime(List<Placed> inOrder, Findings findings) {
        Placed latest = null;
        for (int from = 0; from < inOrder.size(); ) {
            int to = from;
            while (to < inOrder.size()
                    && inOrder.get(to).position() == inOrder.get(from).position()) {
                Placed each = inOrder.get(to++);
                if (latest == null || begin(each) > begin(latest)) {
                    latest = each;
                }
            }
            for (Placed each : inOrder.subList(from, to)) {
                if (latest != null && each.settledNanos() < begin(latest)) {
                    report(each, latest, findings);
                }
            }
            from = to;
        }
    }

    private static long begin(Placed placed) {
        return placed.call().invokedNanos();
    }

    private static void report(Placed early, Placed late, Findings findings) {
        findings.add(
                "%s had returned before %s began, but is not before it in the log (%d, %d)"
                        .formatted(early.call(), late.call(), early.position(), late.position()),
                early.settledNanos(),
                early.call().call(),
                late.call().call());
    }

    private static void checkToken(Operation call, Evidence evidence, Findings findings) {
        List<LoggedHold> holds = evidence.holdsOf(call);
        boolean isConfirmed = holds.stream().anyMatch(held -> held.token() == call.token());
        if (!holds.isEmpty() && !isConfirmed) {
            findings.add(
                    "%s returned token %d, but a replay of the log gives %d"
                            .formatted(call, call.token(), holds.get(0).token()),
                    call.returnedNanos(),
                    call.call());
        }
    }
}
