package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Returned;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.LoggedHold;

/** Each acknowledged grant and release is in the committed log. */
final class DurabilityCheck extends Check {
    DurabilityCheck() {
        super(
                5,
                "durability",
                "every acknowledged grant and release is in the committed log",
                "acknowledged effects");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        for (Operation call : evidence.history().operations()) {
            if (call.isOk() && call.isAcquire()) {
                findings.examined();
                checkGrant(call, evidence, findings);
            } else if (call.isOk() && call.action() == Action.RELEASE) {
                findings.examined();
                checkRelease(call, evidence, findings);
            } else if (call.isOk() && call.action() == Action.RETRY) {
                findings.examined();
                checkRetry(call, evidence, findings);
            }
        }
    }

    private static void checkGrant(Operation call, Evidence evidence, Findings findings) {
        LoggedHold held = evidence.ledger().hold(call.lock(), call.token());
        if (held == null) {
            lost("%s was granted token %d, but the log has no such grant", call, findings);
        } else if (evidence.holdsOf(call).stream().noneMatch(own -> own.token() == call.token())) {
            lost("%s was granted token %d, but the log gives it to another call", call, findings);
        } else if (held.how() == EndReason.CANCELLED && evidence.history().isOverHttp(call)) {
            // The caller never cancels such a grant, so the leader or another attempt did.
            lost("%s was granted token %d, but the cluster cancelled that grant", call, findings);
        }
    }

    private static void checkRelease(Operation call, Evidence evidence, Findings findings) {
        if (LogPositions.effectOfRelease(call, evidence) == null) {
            lost(
                    "%s of token %d was acknowledged, but the log has no such release",
                    call, findings);
        }
    }

    /** The answer to a retried acquire has a token, and that to a retried release has none. */
    private static void checkRetry(Operation call, Evidence evidence, Findings findings) {
        Returned returned = call.returned();
        boolean granted = returned != null && returned.token() != 0;
        if (!granted && call.token() != 0) {
            checkRelease(call, evidence, findings);
        } else if (granted && evidence.ledger().hold(call.lock(), call.token()) == null) {
            lost("%s returned token %d, but the log has no such grant", call, findings);
        }
    }

    private static void lost(String text, Operation call, Findings findings) {
        findings.add(text.formatted(call, call.token()), call.returnedNanos(), call.call());
    }
}
