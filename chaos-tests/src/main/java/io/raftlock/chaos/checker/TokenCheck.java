package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.LoggedHold;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A token is the position of its grant or, for a marked waiter, one that the log has reached by the
 * end of the hold. It is higher than all earlier tokens of its lock. Holds of a shared lock that
 * begin together have the same token. This must hold in the log and in the answers to clients.
 */
final class TokenCheck extends Check {
    TokenCheck() {
        super(
                3,
                "tokens",
                "a token comes from the log, is unique, and higher than earlier ones of its lock",
                "grants");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        evidence.ledger().holds().values().forEach(holds -> checkLog(holds, findings));
        evidence.history()
                .byLock()
                .forEach(
                        (lock, calls) ->
                                checkGranted(calls, evidence.ledger().isShared(lock), findings));
        evidence.history().operations().stream()
                .filter(call -> call.action() == Action.REENTER)
                .forEach(call -> checkReentered(call, findings));
    }

    static void checkLog(List<LoggedHold> inOrder, Findings findings) {
        long highest = 0;
        long lastWanted = 0;
        for (LoggedHold held : inOrder) {
            findings.examined();
            if (held.isReservation()) {
                // It keeps the token of the last hold that was not cancelled.
                if (held.token() != lastWanted) {
                    findings.add(
                            "the reservation of %s at %d has token %d, and not %d"
                                    .formatted(
                                            held.lock(), held.granted(), held.token(), lastWanted));
                }
                continue;
            }
            if (held.how() != EndReason.CANCELLED) {
                lastWanted = held.token();
            }
            if (held.isMarked() ? held.token() >= held.ended() : held.token() != held.granted()) {
                findings.add(
                        "the %s was granted at position %d".formatted(held, held.granted()),
                        Violation.NO_TIME,
                        held.call());
            }
            if (held.token() < highest || (held.token() == highest && !held.isShared())) {
                findings.add(
                        "the %s comes after token %d".formatted(held, highest),
                        Violation.NO_TIME,
                        held.call());
            }
            highest = Math.max(highest, held.token());
        }
    }

    private static void checkGranted(List<Operation> calls, boolean isShared, Findings findings) {
        List<Operation> granted =
                calls.stream()
                        .filter(call -> call.isAcquire() && call.isOk())
                        .sorted(Comparator.comparingLong(Operation::token))
                        .toList();
        findings.examined(granted.size());
        Map<Long, Operation> byToken = new HashMap<>();
        Operation latest = null;
        for (Operation call : granted) {
            Operation same = byToken.putIfAbsent(call.token(), call);
            if (same != null && !isShared) {
                report("both %s and %s returned token %d", call, same, findings);
            }
            if (latest != null && call.returnedNanos() < latest.invokedNanos()) {
                report(
                        "%s returned before %s began, but has a higher token, %d",
                        call, latest, findings);
            }
            if (latest == null || call.invokedNanos() > latest.invokedNanos()) {
                latest = call;
            }
        }
    }

    private static void report(String text, Operation one, Operation two, Findings findings) {
        findings.add(
                text.formatted(one, two, one.token()), one.returnedNanos(), one.call(), two.call());
    }

    private static void checkReentered(Operation call, Findings findings) {
        findings.examined();
        if (call.isOk() && call.token() != call.invoked().token()) {
            findings.add(
                    "%s changed its token from %d to %d"
                            .formatted(call, call.invoked().token(), call.token()),
                    call.returnedNanos(),
                    call.call());
        }
    }
}
