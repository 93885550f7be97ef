package io.raftlock.chaos.schedule;

import java.util.ArrayList;
import java.util.List;

/** Adds a rolling upgrade to a schedule, without waiting for its faults to end. */
public final class UpgradeSchedules {
    private static final int DOWN_MILLIS = 2_000;

    /** By then the last node has started with this build. */
    private static final int COMPLETE_MILLIS = 30_000;

    private UpgradeSchedules() {}

    /**
     * Upgrades the first node at once and the others at even intervals, so that each mix of
     * versions, and finally this build alone, gets the same share of the faults. The other steps
     * keep their times, but those that an earlier release cannot survive are dropped until the
     * upgrade is complete.
     */
    public static Schedule addTo(Schedule faults) {
        long intervalMillis = faults.lengthMillis() / faults.nodes();
        List<Step> steps =
                survivable(faults.steps(), (faults.nodes() - 1) * intervalMillis + COMPLETE_MILLIS);
        for (int node = 0; node < faults.nodes(); node++) {
            insert(
                    steps,
                    Step.of(0, FaultKind.UPGRADE, Role.NODE, DOWN_MILLIS).pick(node),
                    Math.toIntExact(node * intervalMillis));
        }
        return faults.with(steps);
    }

    private static List<Step> survivable(List<Step> steps, long upgradedMillis) {
        List<Step> kept = new ArrayList<>();
        int atMillis = 0;
        int lastMillis = 0;
        for (Step step : steps) {
            atMillis += step.afterMillis();
            if (atMillis >= upgradedMillis || !step.kind().defeatsEarlierReleases()) {
                kept.add(step.after(atMillis - lastMillis));
                lastMillis = atMillis;
            }
        }
        return kept;
    }

    private static void insert(List<Step> steps, Step step, int atMillis) {
        int index = 0;
        int afterMillis = atMillis;
        while (index < steps.size() && steps.get(index).afterMillis() <= afterMillis) {
            afterMillis -= steps.get(index++).afterMillis();
        }
        if (index < steps.size()) {
            Step next = steps.get(index);
            steps.set(index, next.after(next.afterMillis() - afterMillis));
        }
        steps.add(index, step.after(afterMillis));
    }
}
