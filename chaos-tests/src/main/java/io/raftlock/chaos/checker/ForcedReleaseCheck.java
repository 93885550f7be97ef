package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.LoggedForce;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A forced release hits the hold that it names if its answer says so, and none if it is refused.
 * That the holder gets its grace period is part of invariants 1, 10 and 11.
 */
final class ForcedReleaseCheck extends Check {

    ForcedReleaseCheck() {
        super(
                28,
                "forced releases",
                "a forced release hits the hold that it names, or is refused and has no effect",
                "forced releases");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Map<Long, List<LoggedForce>> byCall =
                evidence.ledger().forces().stream()
                        .collect(Collectors.groupingBy(LoggedForce::call));
        for (Operation call : evidence.history().operations()) {
            if (call.action() == Action.FORCE_RELEASE) {
                findings.examined();
                List<LoggedForce> forces = byCall.getOrDefault(call.call(), List.of());
                if (!fits(call, forces)) {
                    findings.add(
                            "%s for token %d was %s, but the log has %s"
                                    .formatted(call, call.token(), call.result(), forces),
                            call.invokedNanos(),
                            call.call());
                }
            }
        }
    }

    private static boolean fits(Operation call, List<LoggedForce> forces) {
        if (forces.isEmpty()) {
            return !call.isOk();
        }
        return call.result() != Result.FAIL
                && forces.size() == 1
                && (call.token() == 0 || call.token() == forces.get(0).token());
    }
}
