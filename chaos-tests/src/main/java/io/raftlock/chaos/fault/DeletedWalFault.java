package io.raftlock.chaos.fault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes the write-ahead files of running nodes, as a clean-up job would, and then kills and
 * restarts the nodes. One that had time to save its entries again starts, and any other must refuse
 * to. The files are put back when the fault ends. Owned by the driver's thread.
 */
final class DeletedWalFault implements ActiveFault {
    /** Time for a node to show that it has opened its log. */
    private static final long STATUS_NANOS = 600_000_000L;

    private static final long HARM_NANOS = 3_000_000_000L;

    private enum Phase {
        WAITING,
        DELETED,
        RESTARTED
    }

    private final List<FaultTools> hosts;
    private final ProcessFaults processes;
    private final NodeFacts facts;
    private final long runNanos;
    private final List<Long> pids;

    /** The nodes that have lost files. */
    private final List<FaultTools> affected = new ArrayList<>();

    /** Those of them that have neither exited nor participated since their restart. */
    private final List<FaultTools> undecided = new ArrayList<>();

    private Phase phase = Phase.WAITING;
    private long phaseNanos;
    private long decidedNanos;
    private long nowNanos;

    /**
     * @param beforeKill how long the nodes run without their files
     */
    DeletedWalFault(
            List<FaultTools> hosts,
            ProcessFaults processes,
            NodeFacts facts,
            Duration beforeKill,
            long nowNanos) {
        this.hosts = hosts;
        this.processes = processes;
        this.facts = facts;
        runNanos = beforeKill.toNanos();
        pids = ProcessFaults.pids(hosts);
        phaseNanos = nowNanos;
    }

    @Override
    public void tick(long now) {
        nowNanos = now;
        if (phase == Phase.WAITING && now - phaseNanos >= STATUS_NANOS) {
            // A node whose member change is under way belongs to that fault.
            hosts.stream().filter(host -> host.requireData().isSettled()).forEach(this::delete);
            enter(Phase.DELETED);
        }
        if (phase == Phase.DELETED && now - phaseNanos >= runNanos) {
            processes.end(affected);
            ProcessFaults.start(affected);
            undecided.addAll(affected);
            enter(Phase.RESTARTED);
        }
        if (undecided.removeIf(host -> !host.victim().isRunning() || hasParticipated(host))) {
            decidedNanos = now;
        }
    }

    private void delete(FaultTools host) {
        // If RocksDB is opening the log, putting the files back would not repair it.
        if (!pids.contains(host.victim().pid()) || !hasParticipated(host)) {
            processes.end(List.of(host));
        }
        host.requireData().deleteWal();
        affected.add(host);
    }

    private void enter(Phase next) {
        phase = next;
        phaseNanos = nowNanos;
        decidedNanos = nowNanos;
    }

    private boolean hasParticipated(FaultTools host) {
        return facts.hasParticipated(host.victim().name(), phaseNanos);
    }

    /** Whether each node was refused, or has participated long enough to do harm. */
    @Override
    public boolean isDone() {
        return phase == Phase.RESTARTED
                && undecided.isEmpty()
                && nowNanos - decidedNanos >= HARM_NANOS;
    }

    @Override
    public String end() {
        List<FaultTools> down = affected.stream().filter(host -> !hasParticipated(host)).toList();
        processes.end(down);
        affected.forEach(host -> host.requireData().restoreWal());
        ProcessFaults.start(down);
        return phase != Phase.RESTARTED || undecided.size() == affected.size()
                ? ""
                : "restarted without write-ahead files: %s, of which %s stayed out"
                        .formatted(names(affected), names(down));
    }

    private static List<String> names(List<FaultTools> nodes) {
        return nodes.stream().map(host -> host.victim().name()).toList();
    }
}
