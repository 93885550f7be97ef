package io.raftlock.chaos.schedule;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Generates schedules in which lost disks are most dangerous. A single lost disk is harmless,
 * because the other nodes have all its entries. So another node is down before and lacks the newest
 * entries, and the node that has them crashes. Then only a majority without them is left.
 */
public final class LostDiskSchedules {
    private static final int NODES = 3;

    /**
     * Clients that compete for the same locks, one of which is held for long, and one that keeps
     * writing entries while they wait.
     */
    private static final List<String> CLIENTS =
            List.of("FENCED_MUTEX", "FENCED_MUTEX", "MANY_KEYS");

    private static final int ALONE_MILLIS = 1_500;

    /**
     * Short enough for the node to return in time to form a majority with one that has an empty
     * disk.
     */
    private static final int DOWN_MILLIS = 2_000;

    /** Long enough to leave two nodes with empty disks alone for a while. */
    private static final int LONG_DOWN_MILLIS = 5_000;

    private static final int CRASHED_MILLIS = 5_500;

    private LostDiskSchedules() {}

    /** Ways to lose disks. */
    private enum Loss {
        DISK(FaultKind.WIPED_DISK, Role.FOLLOWER),
        VOLUME(FaultKind.NEW_VOLUME, Role.FOLLOWER),
        TYPO(FaultKind.WRONG_DATA_DIR, Role.FOLLOWER),
        TWO_DISKS(FaultKind.NEW_VOLUME, Role.MAJORITY);

        private final FaultKind kind;
        private final Role role;

        Loss(FaultKind kind, Role role) {
            this.kind = kind;
            this.role = role;
        }
    }

    /**
     * Generates short schedules for clusters of three nodes. Each way to lose disks occurs once, in
     * an order given by the seed, before any is repeated.
     */
    public static List<Schedule> draw(long seed, int count) {
        Random random = new Random(seed);
        List<Schedule> drawn = new ArrayList<>();
        List<Loss> left = new ArrayList<>();
        while (drawn.size() < count) {
            if (left.isEmpty()) {
                left.addAll(List.of(Loss.values()));
                Collections.shuffle(left, random);
            }
            drawn.add(schedule(seed + drawn.size(), left.remove(0), random));
        }
        return drawn;
    }

    private static Schedule schedule(long seed, Loss loss, Random random) {
        int hold = 6_000 + random.nextInt(1_000);
        Step lost = new Step(500, loss.kind, loss.role, hold, 0, random.nextInt(2));
        return new Schedule(seed, NODES, CLIENTS, withCrashes(lost));
    }

    /**
     * Combines a lost disk with crashes: a node that keeps its disk is down from shortly before the
     * loss until shortly after it, and the remaining node crashes together with it.
     */
    static List<Step> withCrashes(Step loss) {
        List<Step> steps = new ArrayList<>();
        int downMillis = loss.role() == Role.MAJORITY ? LONG_DOWN_MILLIS : DOWN_MILLIS;
        Step down = Step.of(loss.afterMillis(), FaultKind.KILL, Role.FOLLOWER, downMillis);
        steps.add(down.pick(loss.pick() + 1));
        steps.add(loss.after(ALONE_MILLIS));
        if (loss.role() != Role.MAJORITY) {
            Role left = loss.role() == Role.FOLLOWER ? Role.LEADER : Role.FOLLOWER;
            Step crash = Step.of(0, FaultKind.KILL, left, CRASHED_MILLIS);
            steps.add(crash.pick(loss.pick() + 2));
        }
        return steps;
    }
}
