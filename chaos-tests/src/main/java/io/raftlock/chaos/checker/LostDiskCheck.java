package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.NodeSeen;
import io.raftlock.chaos.history.Event.Noted;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.schedule.FaultKind;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A node that has lost its log and its vote must not participate. It could vote twice in a term,
 * and form a majority with nodes that lack the entries that it had acknowledged.
 */
final class LostDiskCheck extends Check {
    /** Part of the refusal that tells operators what to do. */
    private static final String INSTRUCTION = "replace";

    private static final String IO_ERROR = "Input/output error";

    /** The faults that make a disk fail, each with the error that a node then reports. */
    private static final Map<String, String> DISK_ERRORS =
            Map.of(
                    FaultKind.DISK_FULL.name(), "the disk is full",
                    FaultKind.SYNC_ERROR.name(), IO_ERROR,
                    FaultKind.DEAD_DISK.name(), IO_ERROR,
                    FaultKind.POWER_CUT.name(), IO_ERROR);

    LostDiskCheck() {
        super(
                16,
                "lost disks",
                "a node that lost its disk does not participate before it is replaced, and"
                        + " reports that it must be",
                "starts with an empty disk, and refusals");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Set<String> empty = new HashSet<>();
        Map<String, Long> startNanos = new HashMap<>();
        for (Event event : evidence.history().events()) {
            if (event instanceof Event.NodeStarted started) {
                empty.remove(started.node());
                startNanos.put(started.node(), started.atNanos());
            } else if (event instanceof Noted noted && noted.kind().equals(Noted.EMPTY_DISK)) {
                findings.examined();
                empty.add(noted.where());
            } else if (event instanceof Event.MemberChange change) {
                empty.remove(change.node());
            } else if (event instanceof Noted noted && noted.kind().equals(Noted.REFUSED)) {
                long since = startNanos.getOrDefault(noted.where(), noted.atNanos());
                if (!reportsInjectedError(noted, since, evidence.history().faults())) {
                    findings.examined();
                    checkText(noted, findings);
                }
            } else if (event instanceof NodeSeen seen && participates(seen)) {
                // Report it once for each start.
                if (empty.remove(seen.node())) {
                    report(seen, findings);
                }
            }
        }
    }

    /** A node that waits for the others has no term and has applied nothing. */
    private static boolean participates(NodeSeen seen) {
        return seen.term() > 0 || seen.appliedIndex() > 0;
    }

    private static void report(NodeSeen seen, Findings findings) {
        findings.add(
                "%s participates although it lost its disk: %s in term %d, entry %d"
                        .formatted(seen.node(), seen.role(), seen.term(), seen.appliedIndex()),
                seen.atNanos());
    }

    /**
     * Whether the node exited with the error that a fault injected into its disk since it started.
     * Such an exit has the code of a refusal, but replacing the member would be the wrong advice.
     */
    private static boolean reportsInjectedError(
            Noted exit, long startNanos, List<FaultInterval> faults) {
        return faults.stream()
                .filter(fault -> fault.targets().contains(exit.where()))
                .filter(fault -> fault.touches(startNanos, exit.atNanos()))
                .map(fault -> DISK_ERRORS.get(fault.kind()))
                .anyMatch(error -> error != null && exit.text().contains(error));
    }

    private static void checkText(Noted refused, Findings findings) {
        if (!refused.text().contains(INSTRUCTION)) {
            findings.add(
                    "%s lost its disk, but does not report that it must be replaced: %s"
                            .formatted(refused.where(), refused.text()),
                    refused.atNanos());
        }
    }
}
