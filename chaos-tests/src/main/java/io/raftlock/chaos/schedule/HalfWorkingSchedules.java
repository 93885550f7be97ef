package io.raftlock.chaos.schedule;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Generates schedules in which one node at a time half works, under a load that two cores can
 * carry. Each fault lasts twice as long as the cluster may need to get around it.
 */
public final class HalfWorkingSchedules {
    private static final List<String> CLIENTS = List.of("STEADY", "FENCED_STORE", "SESSIONS");
    private static final int HOLD_MILLIS = 11_000;
    private static final int RECOVERY_MILLIS = 6_000;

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

    private static final List<Fault> FAULTS =
            List.of(
                    new Fault(FaultKind.BLOCK_LOG, 0, 0),
                    new Fault(FaultKind.SLOW_DISK, 300, 3_000),
                    new Fault(FaultKind.LOSE_LARGE, 250, 300),
                    new Fault(FaultKind.THROTTLE, 4, 32),
                    new Fault(FaultKind.STARVE, 3, 10));

    private HalfWorkingSchedules() {}

    /**
     * Generates rounds with each fault on the leader, one on a follower, and an outage of all
     * disks. The schedule has no steps if none of these faults is possible.
     */
    public static Schedule draw(long seed, int nodes, Set<FaultKind> possible, long millis) {
        List<Fault> faults =
                FAULTS.stream().filter(fault -> possible.contains(fault.kind)).toList();
        Random random = new Random(seed);
        List<Step> steps = new ArrayList<>();
        Deque<Step> round = new ArrayDeque<>();
        int after = 0;
        for (long at = 0; at < millis && !faults.isEmpty(); at += after) {
            if (round.isEmpty()) {
                round.addAll(round(faults, random));
            }
            Step next = round.remove().after(after);
            steps.add(next);
            after = next.holdMillis() + RECOVERY_MILLIS;
        }
        return new Schedule(seed, nodes, CLIENTS, steps);
    }

    private static List<Step> round(List<Fault> faults, Random random) {
        List<Step> steps = new ArrayList<>();
        faults.forEach(fault -> steps.add(fault.of(Role.LEADER, random)));
        steps.add(faults.get(random.nextInt(faults.size())).of(Role.FOLLOWER, random));
        if (faults.stream().anyMatch(fault -> fault.kind == OUTAGE.kind())) {
            steps.add(OUTAGE);
        }
        Collections.shuffle(steps, random);
        return steps;
    }
}
