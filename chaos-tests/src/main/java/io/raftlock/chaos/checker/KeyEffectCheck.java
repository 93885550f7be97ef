package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.KeyChange;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A Redis command that changes a key is in the log once if its reply says so, not at all after nil,
 * 0 or an error, and at most once without a reply. No key changes without a command.
 */
final class KeyEffectCheck extends Check {

    KeyEffectCheck() {
        super(
                26,
                "effects of Redis commands",
                "a Redis command takes effect once if its reply says so, and never if it says not",
                "commands that change keys");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Set<KeyChange> explained = new HashSet<>();
        for (Operation call : evidence.history().operations()) {
            if (call.changesKey()) {
                findings.examined();
                List<KeyChange> changes = evidence.changesOf(call);
                explained.addAll(changes);
                check(call, changes, findings);
            }
        }
        evidence.ledger().keyChanges().stream()
                .filter(change -> change.kind() != KeyChange.Kind.REVOKED)
                .filter(change -> !explained.contains(change))
                .forEach(change -> findings.add("no command asked for " + change));
    }

    private static void check(Operation call, List<KeyChange> changes, Findings findings) {
        if (changes.size() > 1) {
            report(call, "took effect %d times".formatted(changes.size()), findings);
        } else if (call.isOk() && changes.isEmpty()) {
            report(call, "succeeded, but has no effect in the log", findings);
        } else if (call.result() == Result.FAIL && !changes.isEmpty()) {
            report(
                    call,
                    "got the reply '%s', but took effect at %d"
                            .formatted(call.detail(), changes.get(0).position()),
                    findings);
        } else if (call.isOk()
                && call.action() == Action.ACQUIRE_KEY
                && call.token() != changes.get(0).token()) {
            report(
                    call,
                    "returned token %d, but the log gives %d"
                            .formatted(call.token(), changes.get(0).token()),
                    findings);
        }
    }

    private static void report(Operation call, String what, Findings findings) {
        findings.add(call + " " + what, call.invokedNanos(), call.call());
    }
}
