package io.raftlock.chaos.schedule;

import static io.raftlock.chaos.schedule.Role.ALL_CLIENTS;
import static io.raftlock.chaos.schedule.Role.ALL_NODES;
import static io.raftlock.chaos.schedule.Role.CLIENT;
import static io.raftlock.chaos.schedule.Role.EVERYBODY;
import static io.raftlock.chaos.schedule.Role.FOLLOWER;
import static io.raftlock.chaos.schedule.Role.LEADER;
import static io.raftlock.chaos.schedule.Role.MAJORITY;
import static io.raftlock.chaos.schedule.Role.MINORITY;

import java.util.List;

/**
 * The kinds of faults. Comments explain the amount of a step if the kind has one. Bounds are for an
 * idle machine, see {@link #boundMillis}.
 */
public enum FaultKind {
    // -- processes

    /** Killed like {@code kill -9}, and restarted at the end. */
    KILL(FaultCategory.KILL, 5_000, LEADER, FOLLOWER, MINORITY, MAJORITY, ALL_NODES),
    /** Stopped regularly, so that a leader transfers its leadership, and restarted at the end. */
    STOP(FaultCategory.KILL, 5_000, LEADER, FOLLOWER),
    /** The same, but a node of an earlier release runs this build from then on. */
    UPGRADE(FaultCategory.KILL, 5_000, Role.NODE),
    /** Suspended by SIGSTOP. */
    PAUSE(FaultCategory.PAUSE, 5_000, LEADER, FOLLOWER, MINORITY, CLIENT, ALL_CLIENTS),
    /** Suspended by the cgroup freezer. */
    FREEZE(FaultCategory.PAUSE, 5_000, LEADER, FOLLOWER, CLIENT),

    // -- links between nodes

    /** Isolated from all other nodes. Clients still reach it. */
    ISOLATE(FaultCategory.PARTITION, 5_000, LEADER, FOLLOWER, MINORITY, MAJORITY),
    /** Two halves, one of which may have a majority. Clients reach both. */
    HALVES(FaultCategory.PARTITION, 10_000, ALL_NODES),
    /** Two sides, and one node that reaches both. */
    BRIDGE(FaultCategory.PARTITION, 10_000, ALL_NODES),
    /** Each node reaches only its neighbours on a ring, which form a majority with it. */
    RING(FaultCategory.PARTITION, 10_000, ALL_NODES),
    /** Receives nothing from other nodes. */
    DEAF(FaultCategory.PARTITION, 5_000, LEADER, FOLLOWER),
    /** Other nodes receive nothing from it. */
    MUTE(FaultCategory.PARTITION, 5_000, LEADER, FOLLOWER),
    /** One direction of the link to one other node is cut. */
    ONE_WAY(FaultCategory.PARTITION, 5_000, LEADER, FOLLOWER),
    /** The leader and one client are isolated together from all others. */
    STRAND(FaultCategory.PARTITION, 5_000, LEADER),
    /** No client reaches it, but the other nodes do. */
    UNREACHABLE(FaultCategory.PARTITION, 5_000, LEADER, FOLLOWER),
    /** All its connections break once. */
    RESET(FaultCategory.PACKET, 5_000, LEADER, FOLLOWER, EVERYBODY),
    /** Its connections with one other node or client break once. */
    RESET_LINK(FaultCategory.PACKET, 5_000, LEADER, FOLLOWER),
    /** All its connections break, and so does every new one, for less than an election timeout. */
    RESET_BURST(FaultCategory.PACKET, 5_000, LEADER, FOLLOWER, EVERYBODY),
    /** All its connections are closed once, in order. */
    CLOSE(FaultCategory.PACKET, 5_000, LEADER, FOLLOWER, EVERYBODY),
    /** Its connections with a minority of the nodes break, and it refuses their new ones. */
    REFUSE(FaultCategory.PARTITION, 5_000, LEADER),
    /** All connections break every 300 ms. */
    RESET_STORM(FaultCategory.PACKET, 5_000, EVERYBODY),
    /** Percent of packets lost. */
    LOSS(FaultCategory.PACKET, 10_000, EVERYBODY),
    /** Percent of packets duplicated. */
    DUPLICATE(FaultCategory.PACKET, 10_000, EVERYBODY),
    /** Delay of packets in milliseconds, with half as much jitter. */
    DELAY(FaultCategory.PACKET, 10_000, LEADER, EVERYBODY),
    /** Limit for each of its links in kilobytes per second. */
    THROTTLE(FaultCategory.PACKET, 10_000, LEADER, FOLLOWER, EVERYBODY),
    /** Size in bytes above which its packets to other nodes are lost, as with a wrong MTU. */
    LOSE_LARGE(FaultCategory.PACKET, 5_000, LEADER, FOLLOWER, MINORITY),
    /** All traffic to and from it, including that of clients, is held back until the end. */
    JAM(FaultCategory.PACKET, 5_000, LEADER, FOLLOWER, CLIENT),
    /** Links are cut one after the other, and restored in another order. */
    SWIZZLE(FaultCategory.PARTITION, 10_000, ALL_NODES),
    /** Name look-ups fail, after at most this many milliseconds. */
    NAME_FAILURE(FaultCategory.PACKET, 5_000, EVERYBODY),

    // -- clocks

    /** Milliseconds by which the wall clock jumps, and back at the end. */
    WALL_JUMP(FaultCategory.CLOCK, 2_000, LEADER, FOLLOWER, ALL_NODES, CLIENT, EVERYBODY),
    /** Milliseconds by which the wall clock keeps jumping forward and back. */
    WALL_STROBE(FaultCategory.CLOCK, 2_000, LEADER, ALL_NODES, CLIENT),
    /** Change of the monotonic clock's rate in thousandths. */
    CLOCK_RATE(FaultCategory.CLOCK, 5_000, LEADER, FOLLOWER, CLIENT),
    /** Milliseconds by which the monotonic clock jumps forward. */
    CLOCK_JUMP(FaultCategory.CLOCK, 5_000, LEADER, FOLLOWER, CLIENT),
    /** Killed, and restarted with a monotonic clock that is ahead by this many milliseconds. */
    CLOCK_EPOCH(FaultCategory.CLOCK, 5_000, LEADER, FOLLOWER),

    // -- processors and disks

    /** Limit for its processor time in percent of one processor. */
    STARVE(FaultCategory.PAUSE, 10_000, LEADER, FOLLOWER),
    /** Writes of its log output block until the end. */
    BLOCK_LOG(FaultCategory.PAUSE, 5_000, LEADER, FOLLOWER),
    /** Delay of each sync to disk in milliseconds. */
    SLOW_DISK(FaultCategory.DISK, 10_000, LEADER, FOLLOWER, ALL_NODES),
    /** Writes to disk block until the end. */
    STALL_DISK(FaultCategory.DISK, 5_000, LEADER, FOLLOWER),
    /** Syncs to disk fail, so that the node exits and is restarted. */
    SYNC_ERROR(FaultCategory.DISK, 5_000, LEADER, FOLLOWER),
    /** Writes fail because the disk is full. */
    DISK_FULL(FaultCategory.DISK, 5_000, LEADER, FOLLOWER),
    /** All I/O fails, while the process runs. */
    DEAD_DISK(FaultCategory.DISK, 5_000, LEADER, FOLLOWER),
    /** The process ends, and all data that was not synced is lost. */
    POWER_CUT(FaultCategory.DISK, 5_000, LEADER, FOLLOWER, MAJORITY, ALL_NODES),
    /** Killed, and restarted without its data directory, which is restored at the end. */
    WIPED_DISK(FaultCategory.DISK, 5_000, LEADER, FOLLOWER, MINORITY, MAJORITY),
    /** The same with an empty data directory, like that of a new volume. */
    NEW_VOLUME(FaultCategory.DISK, 5_000, LEADER, FOLLOWER, MINORITY, MAJORITY),
    /** The same with another data directory in the configuration. */
    WRONG_DATA_DIR(FaultCategory.DISK, 5_000, LEADER, FOLLOWER, MINORITY, MAJORITY),
    /**
     * Its write-ahead files are deleted, and it is killed and restarted this many milliseconds
     * later. The files are restored at the end.
     */
    DELETED_WAL(FaultCategory.DISK, 5_000, LEADER, FOLLOWER, MINORITY, MAJORITY, ALL_NODES),
    /** Down until the others have truncated the log that it needs. */
    SNAPSHOT_INSTALL(FaultCategory.KILL, 5_000, FOLLOWER),
    /** Delay of some entries when they are applied, in milliseconds. */
    SLOW_APPLY(FaultCategory.PAUSE, 5_000, LEADER, FOLLOWER),

    // -- members of the cluster

    /** Loses its disk for good, and is replaced by a node with the same name and addresses. */
    REPLACE_MEMBER(FaultCategory.MEMBERS, 5_000, LEADER, FOLLOWER),
    /** Removed from the cluster, and added again later with an empty disk. */
    SHRINK_AND_GROW(FaultCategory.MEMBERS, 5_000, LEADER, FOLLOWER),

    // -- clients

    /** A client is killed, and restarted at the end. */
    CLIENT_KILL(FaultCategory.CLIENT, 2_000, CLIENT),
    /** A client stops regularly, and is restarted at the end. */
    CLIENT_STOP(FaultCategory.CLIENT, 2_000, CLIENT),
    /** A client reaches no node. */
    CLIENT_CUT(FaultCategory.CLIENT, 2_000, CLIENT, ALL_CLIENTS);

    private final FaultCategory category;
    private final int boundMillis;

    @SuppressWarnings("ImmutableEnumChecker") // List.of creates immutable lists.
    private final List<Role> roles;

    FaultKind(FaultCategory category, int boundMillis, Role... roles) {
        this.category = category;
        this.boundMillis = boundMillis;
        this.roles = List.of(roles);
    }

    public FaultCategory category() {
        return category;
    }

    /**
     * Returns the time within which a connected majority must grant locks again, in milliseconds.
     */
    public int boundMillis() {
        return boundMillis;
    }

    /** Returns the roles that it can target. */
    public List<Role> roles() {
        return roles;
    }

    /** Whether it only ends connections, so that a leader can always reach a majority again. */
    public boolean onlyEndsConnections() {
        return this == RESET
                || this == RESET_LINK
                || this == RESET_BURST
                || this == RESET_STORM
                || this == CLOSE
                || this == REFUSE;
    }

    /** Whether it is a crash, a pause or a cut that affects only its targets. */
    public boolean isCrashPauseOrCut() {
        return this == KILL
                || this == STOP
                || this == POWER_CUT
                || this == PAUSE
                || this == FREEZE
                || this == ISOLATE
                || this == DEAF
                || this == MUTE
                || this == JAM
                || this == UNREACHABLE;
    }

    /** Whether its targets are restarted at its end. */
    public boolean startsNodes() {
        return this == KILL
                || this == STOP
                || this == UPGRADE
                || this == CLOCK_EPOCH
                || this == POWER_CUT
                || losesData();
    }

    /** Whether it affects a node's disk. At most one such fault may be active at a time. */
    public boolean isOfDisks() {
        return category == FaultCategory.DISK;
    }

    /** Whether its targets run without their data, or a part of it, until its end. */
    public boolean losesData() {
        return this == WIPED_DISK
                || this == NEW_VOLUME
                || this == WRONG_DATA_DIR
                || this == DELETED_WAL;
    }

    /** Whether nodes before 0.5.0 are known to fail under it. */
    public boolean defeatsEarlierReleases() {
        return this == UNREACHABLE || this == DELETED_WAL;
    }

    /** Whether its target leaves the cluster for a while. At most one such fault may be active. */
    public boolean changesMembers() {
        return category == FaultCategory.MEMBERS;
    }

    /** Whether it changes the wall clock, and so the timestamps in a process's log. */
    public boolean isOfWallClock() {
        return this == WALL_JUMP || this == WALL_STROBE;
    }

    /**
     * Whether the cluster may be unavailable during the fault, because there is no connected
     * majority or no connected client.
     */
    public boolean mayStopService(Role role) {
        return role == MAJORITY
                || role == ALL_NODES
                || role == ALL_CLIENTS
                || this == SWIZZLE
                || this == RESET_STORM;
    }
}
