package io.raftlock.chaos.schedule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes how long the cluster may be unavailable during and after each step of a schedule. If a
 * fault leaves a connected majority, the bound of its kind applies from its beginning. Otherwise,
 * it applies from the end of the fault. Faults that overlap share the longest of their bounds,
 * which applies from the end of all of them.
 */
public final class Bounds {
    /**
     * Additional time for each node that must start, because they share the machine's processors.
     */
    private static final int START_MILLIS = 1_000;

    private Bounds() {}

    private record Window(Step step, long fromMillis, long toMillis) {
        boolean meets(Window other) {
            return fromMillis <= other.toMillis && other.fromMillis <= toMillis;
        }

        Window with(Window other) {
            return new Window(
                    step,
                    Math.min(fromMillis, other.fromMillis),
                    Math.max(toMillis, other.toMillis));
        }
    }

    /**
     * Returns the bounds by the index of the step.
     *
     * @param slowness factor for the bounds of the kinds
     */
    public static Map<Integer, Duration> of(Schedule schedule, double slowness) {
        List<Window> windows = windows(schedule);
        Map<Integer, Duration> bounds = new HashMap<>();
        for (int i = 0; i < windows.size(); i++) {
            Window own = windows.get(i);
            Window all = together(own, windows);
            boolean isAlone = windows.stream().filter(own::meets).count() == 1;
            boolean goesOn = isAlone && !own.step.kind().mayStopService(own.step.role());
            long waitMillis = goesOn ? 0 : all.toMillis - own.fromMillis;
            long startMillis =
                    windows.stream()
                            .filter(all::meets)
                            .mapToLong(each -> startMillis(each.step, schedule.nodes()))
                            .max()
                            .orElseThrow();
            long boundMillis =
                    windows.stream()
                                    .filter(all::meets)
                                    .mapToLong(each -> each.step.kind().boundMillis())
                                    .max()
                                    .orElseThrow()
                            + startMillis;
            bounds.put(i, Duration.ofMillis(waitMillis + (long) (boundMillis * slowness)));
        }
        return bounds;
    }

    /** Returns the start time of the nodes that are necessary for a majority. */
    private static long startMillis(Step step, int nodes) {
        if (!step.kind().startsNodes()) {
            return 0;
        }
        return switch (step.role()) {
            case MAJORITY -> START_MILLIS * (nodes / 2 + 1L);
            case ALL_NODES -> (long) START_MILLIS * nodes;
            case LEADER, FOLLOWER, NODE, MINORITY, CLIENT, ALL_CLIENTS, EVERYBODY -> 0;
        };
    }

    private static List<Window> windows(Schedule schedule) {
        List<Window> windows = new ArrayList<>();
        long at = 0;
        for (Step step : schedule.steps()) {
            at += step.afterMillis();
            windows.add(new Window(step, at, at + step.holdMillis()));
        }
        return windows;
    }

    /** Returns the period of all steps that overlap a step directly or indirectly. */
    private static Window together(Window own, List<Window> windows) {
        Window all = own;
        Window before;
        do {
            before = all;
            for (Window other : windows) {
                all = other.meets(all) ? all.with(other) : all;
            }
        } while (!all.equals(before));
        return all;
    }
}
