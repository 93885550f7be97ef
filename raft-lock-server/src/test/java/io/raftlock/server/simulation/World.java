package io.raftlock.server.simulation;

import io.raftlock.client.DetachedHold;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.LockName;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** What all parts of one run share. */
final class World {
    final Schedule schedule;
    final Chance chance;
    final Timeline timeline = new Timeline();
    final History history = new History();
    final Beliefs beliefs = new Beliefs(this);
    final BatonThreads threads;
    final InternalLimits limits;

    /** Whether most programs say little. */
    final boolean isQuiet;

    final List<LockName> locks;

    /** Holds that were detached lately; any program may take them up. */
    final List<DetachedHold> detached = new ArrayList<>();

    final Map<Feature, Long> exercised = new EnumMap<>(Feature.class);

    /** By how much latches were counted down for certain, and by how much at most. */
    long countedAtLeast;

    long countedAtMost;

    /** Whether a leader has changed or refused a proposal, so that a hand-over may be in doubt. */
    boolean mayHaveDroppedRelease;

    int processes;
    private long calls;

    World(Schedule schedule) {
        this.schedule = schedule;
        chance = new Chance(schedule.seed());
        limits =
                schedule.has(Schedule.Trait.TINY_LIMITS)
                        ? new InternalLimits(
                                tiny(),
                                tiny(),
                                tiny(),
                                tiny(),
                                isPunctual() ? InternalLimits.STANDARD.cachedLocks() : tiny())
                        : InternalLimits.STANDARD;
        isQuiet = chance.percent(20);
        threads = new BatonThreads(timeline, chance);
        // These are also the names of the stripes of "lock".
        locks =
                IntStream.range(0, schedule.locks())
                        .mapToObj(n -> new LockName("lock#" + n))
                        .toList();
    }

    /** Whether callers use local hand-off. Then they do less of what interrupts it. */
    boolean handsOff() {
        return schedule.workload() == Schedule.Workload.HAND_OFFS;
    }

    /** Whether callers mostly hand a few locks over early. */
    boolean isHot() {
        return schedule.workload() == Schedule.Workload.HOT_LOCKS
                || schedule.workload() == Schedule.Workload.HOT_AND_MIXED;
    }

    private int tiny() {
        return (int) chance.between(1, 3);
    }

    boolean isPunctual() {
        return schedule.has(Schedule.Trait.PUNCTUAL);
    }

    void count(Feature feature) {
        exercised.merge(feature, 1L, Long::sum);
    }

    /** Returns metadata by which the model can tell the acquires of one call from all others. */
    String nextCall() {
        return Model.ONE_CALL + ++calls;
    }
}
