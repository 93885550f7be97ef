package io.raftlock.server.simulation;

import io.raftlock.server.lock.ClaimState;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Recall;
import io.raftlock.server.lock.SpareTokens;

import java.util.List;
import java.util.Map;

/** What a node says to a client. Only who is known to lead says what the cluster clock is. */
sealed interface Reply {
    record Done(Outcome outcome, SpareTokens spare, long clockMillis) implements Reply {}

    record Alive(Map<Long, ClaimState> pending, List<Recall> recalls, long clockMillis)
            implements Reply {}

    record Expired() implements Reply {}

    /**
     * Nothing is known of the request, or a member is too old for it: ask again, perhaps another
     * node.
     */
    record AskAgain(int leaderHint) implements Reply {}
}
