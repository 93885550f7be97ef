package io.raftlock.chaos.run;

import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.harness.cluster.Distribution;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/**
 * Settings of one run.
 *
 * @param sabotage name of the planted bug, or empty
 * @param guarded whether the store checks fencing tokens
 * @param folder for all files of the run. Must not exist
 * @param durations durations of the phases without faults
 * @param earlierRelease what nodes run until the schedule upgrades them, or null
 */
public record RunOptions(
        Schedule schedule,
        Layout layout,
        String sabotage,
        boolean guarded,
        Path folder,
        PhaseDurations durations,
        @Nullable Distribution earlierRelease) {
    /** Creates settings with the usual durations. */
    public RunOptions(
            Schedule schedule, Layout layout, String sabotage, boolean guarded, Path folder) {
        this(schedule, layout, sabotage, guarded, folder, PhaseDurations.NORMAL, null);
    }

    /** Returns these settings with another schedule and folder. */
    public RunOptions with(Schedule other, Path otherFolder) {
        return new RunOptions(
                other, layout, sabotage, guarded, otherFolder, durations, earlierRelease);
    }

    /** Returns the arguments of the command that repeats the run. */
    String arguments() {
        return "--layout %s%s%s%s --schedule %s"
                .formatted(
                        layout.name().toLowerCase(java.util.Locale.ROOT),
                        sabotage.isEmpty() ? "" : " --sabotage " + sabotage,
                        guarded ? "" : " --unguarded",
                        earlierRelease == null
                                ? ""
                                : " --upgrade-from " + earlierRelease.jar().getParent(),
                        folder.resolve(ChaosRun.SCHEDULE));
    }
}
