package io.raftlock.chaos.schedule;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Generates schedules in which one or two nodes at a time half work, under a load that two cores
 * can carry. Each fault lasts twice as long as the cluster may need to get around it.
 */
public final class HalfWorkingSchedules {
    private static final List<String> CLIENTS = List.of("STEADY", "FENCED_STORE", "SESSIONS");
    private static final int HOLD_MILLIS = 11_000;
    private static final int RECOVERY_MILLIS = 6_000;

    /** How long a follower lags before the leader becomes slow too. */
    private static final int LAG_MILLIS = 3_000;

    /** Nothing can be granted during this step, for long enough that the nodes must say so. */
    private static final Step OUTAGE =
            Step.of(0, FaultKind.SLOW_DISK, Role.ALL_NODES, 15_000).amount(15_000);

    private record Fault(FaultKind kind, int leastAmount, int mostAmount) {
        Step of(Role role, Random random) {
            return Step.of(0, kind, role, HOLD_MILLIS)
                    .amount(random.nextInt(leastAmount, mostAmount + 1))
                    .pick(random.nextInt(10));
        }
    }

    private static final Fault SLOW_DISK = new Fault(FaultKind.SLOW_DISK, 300, 3_000);
    private static final Fault LOSE_LARGE = new Fault(FaultKind.LOSE_LARGE, 250, 300);

    private static final List<Fault> FAULTS =
            List.of(
                    new Fault(FaultKind.BLOCK_LOG, 0, 0),
                    SLOW_DISK,
                    LOSE_LARGE,
                    new Fault(FaultKind.THROTTLE, 4, 32),
                    new Fault(FaultKind.STARVE, 3, 10));

    private HalfWorkingSchedules() {}

    /**
     * Generates rounds with each fault on the leader, one on a follower, and an outage of all
     * disks. With five nodes, a follower has a fault along with the leader. With three, each round
     * also has a slow leader beside a lagging follower. The schedule has no steps if none of these
     * faults is possible.
     */
    public static Schedule draw(long seed, int nodes, Set<FaultKind> possible, long millis) {
        List<Fault> faults =
                FAULTS.stream().filter(fault -> possible.contains(fault.kind)).toList();
        Random random = new Random(seed);
        List<Step> steps = new ArrayList<>();
        Deque<List<Step>> round = new ArrayDeque<>();
        int after = 0;
        for (long at = 0; at < millis && !faults.isEmpty(); at += after) {
            if (round.isEmpty()) {
                round.addAll(round(faults, nodes, random));
            }
            List<Step> together = round.remove();
            steps.add(together.get(0).after(after));
            for (Step later : together.subList(1, together.size())) {
                steps.add(later);
                at += later.afterMillis();
            }
            after = together.get(together.size() - 1).holdMillis() + RECOVERY_MILLIS;
        }
        return new Schedule(seed, nodes, CLIENTS, steps);
    }

    /** Returns groups of steps that end together. */
    private static List<List<Step>> round(List<Fault> faults, int nodes, Random random) {
        List<List<Step>> groups = new ArrayList<>();
        Supplier<Step> ofFollower =
                () -> faults.get(random.nextInt(faults.size())).of(Role.FOLLOWER, random);
        for (Fault fault : faults) {
            Step ofLeader = fault.of(Role.LEADER, random);
            groups.add(nodes > 3 ? List.of(ofFollower.get(), ofLeader) : List.of(ofLeader));
        }
        groups.add(List.of(ofFollower.get()));
        if (nodes > 3 && faults.contains(LOSE_LARGE)) {
            groups.add(List.of(LOSE_LARGE.of(Role.MINORITY, random)));
        } else if (faults.containsAll(List.of(LOSE_LARGE, SLOW_DISK))) {
            groups.add(
                    List.of(
                            LOSE_LARGE.of(Role.FOLLOWER, random).atLeast(LAG_MILLIS + HOLD_MILLIS),
                            Step.of(LAG_MILLIS, FaultKind.SLOW_DISK, Role.LEADER, HOLD_MILLIS)
                                    .amount(random.nextInt(2_000, HOLD_MILLIS))));
        }
        if (faults.contains(SLOW_DISK)) {
            groups.add(List.of(OUTAGE));
        }
        Collections.shuffle(groups, random);
        return groups;
    }
}
