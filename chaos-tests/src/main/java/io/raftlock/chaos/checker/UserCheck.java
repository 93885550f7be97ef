package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.SessionLife;
import io.raftlock.protocol.ErrorCode;

import java.util.stream.Stream;

/**
 * In a run with users, each session belongs to one. No call is denied, since all have the rights
 * that they need: not by a new leader either, or by a node that has restarted from a snapshot.
 */
final class UserCheck extends Check {

    UserCheck() {
        super(
                30,
                "users",
                "with access control, each session has a user, and no user is denied its rights",
                "sessions");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        if (!evidence.history().isSecured()) {
            return;
        }
        for (SessionLife session : evidence.ledger().sessions().values()) {
            findings.examined();
            if (!evidence.ledger().hasUser(session)) {
                findings.add(session + " was opened without a user");
            }
        }
        for (Operation call : evidence.history().operations()) {
            if (call.result() == Result.FAIL && isDenial(call.detail())) {
                findings.add(
                        "%s was denied: %s".formatted(call, call.detail()),
                        call.invokedNanos(),
                        call.call());
            }
        }
    }

    private static boolean isDenial(String detail) {
        return Stream.of(ErrorCode.DENIED.name(), "NOAUTH", "NOPERM", "WRONGPASS")
                .anyMatch(detail::startsWith);
    }
}
