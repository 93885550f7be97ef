package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.NodeSeen;
import io.raftlock.chaos.history.Event.Phase;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.SessionLife;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** At the end of a run no client holds or waits for a lock, and only live clients have sessions. */
final class LeakCheck extends Check {
    /** Workload of the final client. */
    private static final String SWEEP = "SWEEP";

    LeakCheck() {
        super(
                12,
                "no leaks",
                "at the end there are no holds, no waiters and no sessions of dead clients",
                "nodes and sessions at the end");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        RunHistory history = evidence.history();
        OptionalLong began = history.beganNanos(Phase.FINAL);
        if (began.isPresent()) {
            long end = history.beganNanos(Phase.STOP).orElse(Long.MAX_VALUE);
            lastStatuses(history, began.getAsLong(), end)
                    .values()
                    .forEach(seen -> checkNode(seen, findings));
        }
        checkSessions(evidence, findings);
        checkSweep(history, findings);
    }

    /** Returns the last status of each node in the final phase. */
    static Map<String, NodeSeen> lastStatuses(RunHistory history, long fromNanos, long toNanos) {
        Map<String, NodeSeen> last = new TreeMap<>();
        history.all(NodeSeen.class)
                .filter(seen -> seen.atNanos() >= fromNanos && seen.atNanos() <= toNanos)
                .forEach(seen -> last.put(seen.node(), seen));
        return last;
    }

    private static void checkNode(NodeSeen seen, Findings findings) {
        findings.examined();
        if (seen.holds() != 0 || seen.waiters() != 0) {
            findings.add(
                    "at the end %s has %d holds and %d waiters"
                            .formatted(seen.node(), seen.holds(), seen.waiters()),
                    seen.atNanos());
        }
    }

    /** A client that starts after all others have stopped gets each lock at once. */
    private static void checkSweep(RunHistory history, Findings findings) {
        Set<String> sweepers = new HashSet<>();
        history.all(Event.ClientStarted.class)
                .filter(started -> started.workload().equals(SWEEP))
                .forEach(started -> sweepers.add(started.client()));
        for (Operation call : history.operations()) {
            if (call.isAcquire() && sweepers.contains(call.client())) {
                findings.examined();
                if (!call.isOk()) {
                    findings.add(
                            "%s failed (%s), although all other clients have stopped"
                                    .formatted(call, call.detail()),
                            call.returnedNanos(),
                            call.call());
                }
            }
        }
    }

    /** An open session must belong to a client that was alive until shortly before the end. */
    private static void checkSessions(Evidence evidence, Findings findings) {
        Map<String, Long> ended = new HashMap<>();
        evidence.history()
                .all(Event.ClientEnded.class)
                .forEach(event -> ended.put(event.client(), event.atNanos()));
        long lastNanos =
                evidence.history().all(NodeSeen.class).mapToLong(Event::atNanos).max().orElse(0);
        long graceNanos = evidence.settings().times().afterFault().toNanos();
        for (SessionLife session : evidence.ledger().sessions().values()) {
            findings.examined();
            Long endNanos = ended.get(session.client());
            long silentNanos = endNanos == null ? 0 : lastNanos - endNanos;
            if (session.how() == EndReason.NONE
                    && silentNanos > session.ttlMillis() * 1_000_000 + graceNanos) {
                findings.add(
                        "%s is open, although its client ended %,d ms before; its TTL is %,d ms"
                                .formatted(session, silentNanos / 1_000_000, session.ttlMillis()),
                        lastNanos);
            }
        }
    }
}
