package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.NodeSeen;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.LoggedHold;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the early grants that were ahead of the log when their leader failed, so that a later
 * leader had to repeat them. It misses those that came after that leader's last report as a
 * follower.
 */
public final class InheritedGrants {
    private InheritedGrants() {}

    /** Counts the grants that a caller had before the term began in which the log has them. */
    public static long count(Evidence evidence) {
        Map<Long, Long> notBegunNanos = lastReportsBeforeTerms(evidence);
        long count = 0;
        for (Operation call : evidence.history().operations()) {
            for (LoggedHold held :
                    call.isGranted() ? evidence.holdsOf(call) : List.<LoggedHold>of()) {
                Long nanos = notBegunNanos.get(evidence.ledger().termAt(held.granted()));
                if (held.token() < held.granted()
                        && nanos != null
                        && call.returnedNanos() < nanos) {
                    count++;
                }
            }
        }
        return count;
    }

    /** Returns for each term when its leader last reported an earlier one. */
    private static Map<Long, Long> lastReportsBeforeTerms(Evidence evidence) {
        List<NodeSeen> reports = evidence.history().all(NodeSeen.class).toList();
        Map<String, NodeSeen> latest = new HashMap<>();
        Map<String, Long> lastOfEarlierTerm = new HashMap<>();
        Map<Long, Long> nanosByTerm = new HashMap<>();
        for (NodeSeen seen : reports) {
            NodeSeen previous = latest.put(seen.node(), seen);
            if (previous != null && previous.term() < seen.term()) {
                lastOfEarlierTerm.put(seen.node(), previous.atNanos());
            }
            Long nanos = lastOfEarlierTerm.get(seen.node());
            if (seen.role().equals("LEADER") && nanos != null) {
                nanosByTerm.putIfAbsent(seen.term(), nanos);
            }
        }
        return nanosByTerm;
    }
}
