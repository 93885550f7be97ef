package io.raftlock.chaos.checker;

import io.raftlock.chaos.checker.Evidence.Holder;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.protocol.ErrorCode;

import java.util.HashSet;
import java.util.Set;

/**
 * A call that certainly failed has no lasting effect. An abandoned wait may be granted late. Then
 * its client must return the lock unused, or its session must end. A call may be told that it asks
 * for too many permits only if the log says so.
 */
final class FailCheck extends Check {
    FailCheck() {
        super(
                7,
                "failures have no effect",
                "a call that definitely failed leaves no hold, and a refused release"
                        + " has no effect",
                "failed calls");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Set<Holder> releases = new HashSet<>();
        Set<Holder> alsoReleased = new HashSet<>();
        evidence.history().operations().stream()
                .filter(Operation::isRelease)
                .forEach(
                        call -> {
                            Holder hold = Holder.of(call, call.token());
                            releases.add(hold);
                            if (call.result() != Result.FAIL) {
                                alsoReleased.add(hold);
                            }
                        });
        for (Operation call : evidence.history().operations()) {
            if (call.result() == Result.FAIL && call.isAcquire()) {
                findings.examined();
                checkOversized(call, evidence, findings);
                if (evidence.history().isOverHttp(call)) {
                    checkCancelled(call, evidence, findings);
                }
                evidence.holdsOf(call)
                        .forEach(
                                held -> {
                                    boolean isUsed =
                                            releases.contains(Holder.of(call, held.token()))
                                                    || !evidence.history()
                                                            .beliefs(call.call())
                                                            .isEmpty();
                                    checkReturned(call, held, isUsed, findings);
                                });
            } else if (call.result() == Result.FAIL && call.action() == Action.RELEASE) {
                findings.examined();
                if (!alsoReleased.contains(Holder.of(call, call.token()))) {
                    checkNotReleased(call, evidence, findings);
                }
            }
        }
    }

    private static void checkOversized(Operation call, Evidence evidence, Findings findings) {
        if (call.detail().equals(ErrorCode.TOO_MANY_PERMITS.name())
                && !evidence.ledger().isOversized(call.call())) {
            findings.add(
                    "%s was told that it asks for too many permits, but the log has no such refusal"
                            .formatted(call),
                    call.returnedNanos(),
                    call.call());
        }
    }

    /** An HTTP caller never learns of a late grant, so the cluster itself must take it back. */
    private static void checkCancelled(Operation call, Evidence evidence, Findings findings) {
        for (LoggedHold held : evidence.holdsOf(call)) {
            if (held.how() != EndReason.CANCELLED && evidence.ledger().forcesOf(held).isEmpty()) {
                report(
                        "%s failed, but its grant with token %d was not cancelled",
                        call, held, findings);
            }
        }
    }

    /** A client returns a late grant by a cancel or by a release of its own. */
    private static void checkReturned(
            Operation call, LoggedHold held, boolean isUsed, Findings findings) {
        if (held.how() == EndReason.NONE) {
            report(
                    "%s failed, but holds the lock with token %d until the end",
                    call, held, findings);
        } else if (isUsed) {
            report("%s failed, but token %d was used", call, held, findings);
        }
    }

    private static void report(String text, Operation call, LoggedHold held, Findings findings) {
        findings.add(text.formatted(call, held.token()), call.returnedNanos(), call.call());
    }

    private static void checkNotReleased(Operation call, Evidence evidence, Findings findings) {
        if (LogPositions.released(call, evidence) != null) {
            findings.add(
                    "%s of token %d failed, but the log has the release"
                            .formatted(call, call.token()),
                    call.returnedNanos(),
                    call.call());
        }
    }
}
