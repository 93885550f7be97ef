package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.NodeSeen;

import java.util.HashMap;
import java.util.Map;

/** A term has at most one leader, and no node's term decreases. */
final class TermCheck extends Check {
    private static final String LEADER = "LEADER";

    TermCheck() {
        super(
                9,
                "terms",
                "a term has at most one leader, and no node's term decreases",
                "node status reports");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Map<Long, NodeSeen> leaders = new HashMap<>();
        Map<String, Long> terms = new HashMap<>();
        for (Event event : evidence.history().events()) {
            if (event instanceof NodeSeen seen) {
                findings.examined();
                checkLeader(seen, leaders, findings);
                checkTerm(seen, terms, findings);
            } else if (event instanceof Event.MemberChange change) {
                // The node returns with an empty disk, and has forgotten its term.
                terms.remove(change.node());
            }
        }
    }

    private static void checkLeader(NodeSeen seen, Map<Long, NodeSeen> leaders, Findings findings) {
        if (!seen.role().equals(LEADER)) {
            return;
        }
        NodeSeen other = leaders.putIfAbsent(seen.term(), seen);
        if (other != null && !other.node().equals(seen.node())) {
            findings.add(
                    "%s and %s both led in term %d"
                            .formatted(other.node(), seen.node(), seen.term()),
                    seen.atNanos());
        }
    }

    private static void checkTerm(NodeSeen seen, Map<String, Long> terms, Findings findings) {
        long before = terms.getOrDefault(seen.node(), 0L);
        // A node reports 0 after its start until it knows a leader.
        if (seen.term() < before && seen.term() != 0) {
            findings.add(
                    "%s's term decreased from %d to %d".formatted(seen.node(), before, seen.term()),
                    seen.atNanos());
        }
        terms.put(seen.node(), Math.max(before, seen.term()));
    }
}
