package io.raftlock.chaos.fault;

import io.raftlock.chaos.host.DataFolder;
import io.raftlock.chaos.host.ProcessControl;
import io.raftlock.chaos.net.Shape;
import io.raftlock.chaos.schedule.Step;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Injects each kind of fault with the right tool. Owned by the driver's thread. */
public final class ClusterFaults implements Injector {
    private final NetworkFaults network;
    private final ProcessFaults processes;
    private final MemberFaults members;
    private final NodeFacts facts;
    private final Map<String, FaultTools> tools;
    private final List<DataFolder> disks;

    ClusterFaults(
            NetworkFaults network,
            ProcessFaults processes,
            MemberChanges changes,
            NodeFacts facts,
            Map<String, FaultTools> tools) {
        this.network = network;
        this.processes = processes;
        this.facts = facts;
        this.tools = Map.copyOf(tools);
        disks = tools.values().stream().flatMap(each -> each.data().stream()).toList();
        members = new MemberFaults(processes, changes, disks);
    }

    /**
     * Creates the faults for a cluster.
     *
     * @param nodes names of their hosts
     * @param clients names of their hosts
     * @param tools by the names of all hosts
     */
    public static ClusterFaults of(
            LinkPlan links,
            ProcessControl control,
            MemberChanges changes,
            NodeFacts facts,
            List<String> nodes,
            List<String> clients,
            Map<String, FaultTools> tools) {
        return new ClusterFaults(
                new NetworkFaults(links, nodes, clients),
                new ProcessFaults(control),
                changes,
                facts,
                tools);
    }

    @Override
    public ActiveFault begin(Step step, Targets targets) {
        List<FaultTools> hit = targets.all().stream().map(this::toolsOf).toList();
        List<Victim> victims = hit.stream().map(FaultTools::victim).toList();
        Duration amount = Duration.ofMillis(step.amount());
        return switch (step.kind()) {
            case KILL, CLIENT_KILL -> processes.kill(hit);
            case STOP, CLIENT_STOP -> processes.stop(hit);
            case UPGRADE -> {
                victims.forEach(Victim::upgrade);
                yield processes.stop(hit);
            }
            case PAUSE -> processes.pause(victims);
            case FREEZE -> processes.freeze(victims);
            case STARVE -> processes.starve(victims, step.amount());
            case BLOCK_LOG -> ProcessFaults.blockLog(hit.get(0));
            case LOSE_LARGE -> network.loseLarge(targets, step);
            case ISOLATE -> network.isolate(targets);
            case HALVES -> network.halves(step.pick());
            case BRIDGE -> network.bridge(step.pick());
            case RING -> network.ring(step.pick());
            case DEAF -> network.deaf(targets);
            case MUTE -> network.mute(targets);
            case ONE_WAY -> network.oneWay(targets, step.pick());
            case STRAND -> network.strand(targets, step.pick());
            case UNREACHABLE -> network.cutFromClients(targets);
            case JAM -> network.jam(targets);
            case CLIENT_CUT -> network.cutClients(targets);
            case LOSS -> network.shape(targets, Shape.loss(step.amount(), 0));
            case DUPLICATE -> network.shape(targets, Shape.loss(0, step.amount()));
            case DELAY -> network.shape(targets, Shape.delay(step.amount(), step.amount() / 2));
            case THROTTLE -> network.shape(targets, Shape.throttle(step.amount() * 1_000));
            case RESET -> network.connections().reset(targets);
            case RESET_LINK -> network.connections().resetLink(targets, step.pick());
            case RESET_STORM -> network.connections().storm(targets);
            case RESET_BURST -> network.connections().burst(targets);
            case CLOSE -> network.connections().close(targets);
            case REFUSE -> network.connections().refuse(targets, step.pick(), facts::knowsLeader);
            case SWIZZLE -> network.swizzle(step);
            case NAME_FAILURE -> network.failNames(targets, amount);
            case WALL_JUMP -> ClockFaults.wallJump(hit, amount);
            case WALL_STROBE -> ClockFaults.wallStrobe(hit, amount);
            case CLOCK_RATE -> ClockFaults.rate(hit, step.amount());
            case CLOCK_JUMP -> ClockFaults.jump(hit, amount);
            case CLOCK_EPOCH -> epoch(hit, amount);
            case SLOW_DISK -> DiskFaults.slow(hit, amount);
            case STALL_DISK -> DiskFaults.stall(hit.get(0), Duration.ofMillis(step.holdMillis()));
            case SYNC_ERROR -> DiskFaults.syncErrors(hit);
            case DISK_FULL -> DiskFaults.full(hit);
            case DEAD_DISK -> DiskFaults.dead(hit, processes);
            case POWER_CUT -> DiskFaults.powerCut(hit, processes);
            case WIPED_DISK -> loseDisks(hit, DataFolder::wipe);
            case NEW_VOLUME -> loseDisks(hit, DataFolder::remount);
            case WRONG_DATA_DIR -> loseDisks(hit, DataFolder::misspell);
            case DELETED_WAL ->
                    new DeletedWalFault(hit, processes, facts, amount, System.nanoTime());
            case REPLACE_MEMBER -> members.replace(hit.get(0), step.holdMillis(), step.pick());
            case SHRINK_AND_GROW -> members.removeAndAdd(hit.get(0), step.holdMillis());
            case SLOW_APPLY -> new SlowApply(hit, amount);
            case SNAPSHOT_INSTALL ->
                    new SnapshotFault(
                            victims.get(0).name(),
                            facts,
                            step.holdMillis(),
                            () -> processes.kill(hit));
        };
    }

    private ActiveFault loseDisks(List<FaultTools> hosts, Consumer<DataFolder> lose) {
        int left = (int) disks.stream().filter(DataFolder::isSettled).count();
        return new LostDiskFault(hosts, processes, facts, left - 1, lose);
    }

    /** Kills processes, and restarts them with a shifted monotonic clock. */
    private ActiveFault epoch(List<FaultTools> hosts, Duration by) {
        return processes.kill(
                hosts, () -> hosts.forEach(host -> host.requireClock().monotonicJump(by)));
    }

    private FaultTools toolsOf(String host) {
        FaultTools found = tools.get(host);
        if (found == null) {
            throw new IllegalArgumentException("no process on " + host);
        }
        return found;
    }
}
