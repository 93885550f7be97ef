package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.QuotaTracker;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.server.lock.Outcome;

import java.util.HashMap;
import java.util.Map;

/**
 * The log refuses a request exactly if it would exceed a quota, and has each acknowledged change of
 * a quota. A Java client is told of a quota only if the log says so.
 */
final class QuotaCheck extends Check {

    QuotaCheck() {
        super(
                29,
                "quotas",
                "a request is refused exactly if it would exceed a quota",
                "requests under a quota");
    }

    private record Change(String prefix, long most) {}

    @Override
    void run(Evidence evidence, Findings findings) {
        QuotaTracker quotas = evidence.ledger().quotas();
        findings.examined(quotas.decisions());
        quotas.problems().forEach(findings::add);
        Map<Change, Integer> unclaimed = new HashMap<>();
        quotas.changes()
                .forEach(
                        each ->
                                unclaimed.merge(
                                        new Change(each.name(), each.most()), 1, Integer::sum));
        for (Operation call : evidence.history().operations()) {
            if (call.action() == Action.SET_QUOTA && call.isOk()) {
                Change change = new Change(call.lock(), call.invoked().token());
                if (unclaimed.merge(change, -1, Integer::sum) < 0) {
                    report("%s was acknowledged, but is not in the log", call, findings);
                }
            } else if (call.isOverQuota() && !isRefusedInLog(call, evidence)) {
                report("%s was refused for a quota, but not by the log", call, findings);
            }
        }
    }

    private static boolean isRefusedInLog(Operation call, Evidence evidence) {
        return evidence.ledger().acquiresOf(call.call()).stream()
                .flatMap(request -> request.applications().stream())
                .anyMatch(
                        each ->
                                each.outcome() instanceof Outcome.Refused refused
                                        && refused.code() == ErrorCode.LIMIT_REACHED);
    }

    private static void report(String text, Operation call, Findings findings) {
        findings.add(text.formatted(call), call.invokedNanos(), call.call());
    }
}
