package io.raftlock.chaos.fault;

import io.raftlock.chaos.host.Capabilities;
import io.raftlock.chaos.host.Capability;
import io.raftlock.chaos.net.Network;
import io.raftlock.chaos.schedule.FaultKind;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The kinds of faults that a machine supports in a layout, and why it does not support the others.
 */
public final class SupportedFaults {
    private final Capabilities machine;
    private final Set<Network.Ability> network;
    private final boolean hasDisks;

    /**
     * @param hasDisks whether each node has a disk of its own
     */
    public SupportedFaults(Capabilities machine, Set<Network.Ability> network, boolean hasDisks) {
        this.machine = machine;
        this.network = Set.copyOf(network);
        this.hasDisks = hasDisks;
    }

    /** Returns the supported kinds. */
    public Set<FaultKind> kinds() {
        Set<FaultKind> kinds = EnumSet.allOf(FaultKind.class);
        kinds.removeAll(missing().keySet());
        return kinds;
    }

    /** Returns the unsupported kinds with the reasons. */
    public Map<FaultKind, String> missing() {
        Map<FaultKind, String> missing = new EnumMap<>(FaultKind.class);
        for (FaultKind kind : FaultKind.values()) {
            whyNot(kind).ifPresent(why -> missing.put(kind, why));
        }
        return missing;
    }

    private Optional<String> whyNot(FaultKind kind) {
        return switch (kind) {
            case KILL,
                    STOP,
                    UPGRADE,
                    PAUSE,
                    CLIENT_KILL,
                    CLIENT_STOP,
                    WIPED_DISK,
                    NEW_VOLUME,
                    WRONG_DATA_DIR,
                    DELETED_WAL,
                    NAME_FAILURE,
                    REPLACE_MEMBER,
                    SHRINK_AND_GROW,
                    SNAPSHOT_INSTALL,
                    SLOW_APPLY,
                    STARVE ->
                    Optional.empty();
            case FREEZE -> unless(Capability.FREEZER);
            case ISOLATE,
                    HALVES,
                    BRIDGE,
                    RING,
                    DEAF,
                    MUTE,
                    ONE_WAY,
                    STRAND,
                    UNREACHABLE,
                    JAM,
                    CLIENT_CUT,
                    SWIZZLE,
                    LOSE_LARGE ->
                    unless(Network.Ability.CUT);
            case RESET, RESET_LINK, RESET_STORM, RESET_BURST -> unless(Network.Ability.RESET);
            case CLOSE -> unless(Network.Ability.CLOSE);
            case REFUSE -> unless(Network.Ability.RESET).or(() -> unless(Network.Ability.REFUSE));
            case LOSS -> unless(Network.Ability.LOSS);
            case DUPLICATE -> unless(Network.Ability.DUPLICATION);
            case DELAY -> unless(Network.Ability.DELAY);
            case THROTTLE -> unless(Network.Ability.THROTTLE);
            case WALL_JUMP,
                    WALL_STROBE,
                    CLOCK_RATE,
                    CLOCK_JUMP,
                    CLOCK_EPOCH,
                    SLOW_DISK,
                    SYNC_ERROR,
                    DISK_FULL,
                    BLOCK_LOG ->
                    unless(Capability.SHIMS);
            case STALL_DISK -> unless(hasDisks ? Capability.DISK_FREEZE : Capability.SHIMS);
            case DEAD_DISK, POWER_CUT ->
                    hasDisks
                            ? Optional.empty()
                            : Optional.of(
                                    "needs a disk of its own for each node: "
                                            + machine.whyNot(Capability.LOOP_DISKS));
        };
    }

    private Optional<String> unless(Capability capability) {
        return machine.has(capability) ? Optional.empty() : Optional.of(machine.whyNot(capability));
    }

    private Optional<String> unless(Network.Ability ability) {
        return network.contains(ability)
                ? Optional.empty()
                : Optional.of("this layout's network has no " + ability);
    }
}
