package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Recall;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Checks each take of a cached lock, of which the log knows nothing. */
final class Takes {
    private record Hold(SessionId session, long number) {}

    private final History history;
    private final Set<Hold> recalled = new HashSet<>();
    private final Map<LockName, Long> lastTokens = new HashMap<>();
    private long count;

    Takes(History history) {
        this.history = history;
    }

    long count() {
        return count;
    }

    /** A recall has reached its client, whatever that does with it. */
    void arrived(SessionId session, Recall recall) {
        recalled.add(new Hold(session, recall.number()));
    }

    void check(Claim claim, long token) {
        count++;
        SessionId session = claim.session();
        require(
                !recalled.contains(new Hold(session, claim.number())),
                "a take after the recall of %s",
                claim);
        require(
                history.recalls(session).wasGiven(claim, token),
                "the log has not given token %d to %s",
                token,
                claim);
        if (!history.isWithdrawn(session)) {
            require(
                    history.isHeldBy(claim.name(), session, claim.number()),
                    "a take after the end of %s",
                    claim);
            Long last = lastTokens.put(claim.name(), token);
            require(last == null || token > last, "a take has token %d after %d", token, last);
        }
    }
}
