package io.raftlock.chaos.checker;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The bounds for a run, and the kinds of faults that checks must know.
 *
 * @param wgl limits of the search for a linearization
 * @param ttlSlackPercent part of a TTL by which clocks may differ
 * @param voidPercent part of the faults that may have no proven effect
 * @param steadyLeader whether the leader must stay throughout the faults
 * @param clockShiftsMillis by which faults may have moved the times that nodes report
 */
public record CheckSettings(
        Kinds kinds,
        Times times,
        WglBudget wgl,
        int ttlSlackPercent,
        int voidPercent,
        boolean steadyLeader,
        List<Integer> clockShiftsMillis) {

    /**
     * Names of the kinds of faults that checks must know.
     *
     * @param clientClocks that change the clock rate of the client that they target, so that its
     *     beliefs are not bounded. Pauses do not belong here, because a belief is dated before the
     *     guard is asked
     * @param nodeClocks that change the rate of a node's clock, so that the duration of sessions
     *     and leases is not bounded
     * @param leaders that end the leadership of the node that they hit
     * @param harmless that must not change the leader
     */
    public record Kinds(
            Set<String> clientClocks,
            Set<String> nodeClocks,
            Set<String> leaders,
            Set<String> harmless) {
        static final Kinds NONE = new Kinds(Set.of(), Set.of(), Set.of(), Set.of());

        public Kinds {
            clientClocks = Set.copyOf(clientClocks);
            nodeClocks = Set.copyOf(nodeClocks);
            leaders = Set.copyOf(leaders);
            harmless = Set.copyOf(harmless);
        }
    }

    /**
     * Bounds in time.
     *
     * @param afterFault how long after a change of clocks times are still not bounded
     * @param gap longest time without an OK answer during and after a fault
     * @param gapByStep values of {@code gap} for single steps, by their index in the schedule
     * @param recovery how long after a fault a gap still counts as its effect
     * @param answer longest duration of a call
     */
    public record Times(
            Duration afterFault,
            Duration gap,
            Map<Integer, Duration> gapByStep,
            Duration recovery,
            Duration answer) {
        public Times {
            gapByStep = Map.copyOf(gapByStep);
        }

        /** Returns the bound for the gap of a step. */
        public Duration gap(int step) {
            return gapByStep.getOrDefault(step, gap);
        }
    }

    /**
     * Limits of the search for a linearization.
     *
     * @param locks number of locks to check, those with the most calls first
     * @param calls number of calls to check for each lock, from the beginning of the run
     * @param steps number of search steps for each lock
     */
    public record WglBudget(int locks, int calls, long steps) {}

    /** Bounds for a slow machine, and no known kinds of faults. */
    public static final CheckSettings DEFAULT =
            new CheckSettings(
                    Kinds.NONE,
                    new Times(
                            Duration.ofSeconds(10),
                            Duration.ofSeconds(20),
                            Map.of(),
                            Duration.ofSeconds(5),
                            Duration.ofSeconds(120)),
                    new WglBudget(8, 200_000, 1_000_000),
                    2,
                    25,
                    false,
                    List.of());

    /** Returns these settings with other kinds of faults. */
    public CheckSettings with(Kinds others) {
        return new CheckSettings(
                others, times, wgl, ttlSlackPercent, voidPercent, steadyLeader, clockShiftsMillis);
    }

    /** Returns these settings with or without the requirement that the leader stays. */
    public CheckSettings withSteadyLeader(boolean isRequired) {
        return new CheckSettings(
                kinds, times, wgl, ttlSlackPercent, voidPercent, isRequired, clockShiftsMillis);
    }

    /** Returns these settings with other shifts of the nodes' clocks. */
    public CheckSettings withClockShifts(List<Integer> millis) {
        return new CheckSettings(
                kinds, times, wgl, ttlSlackPercent, voidPercent, steadyLeader, List.copyOf(millis));
    }

    /** Returns these settings with other bounds in time. */
    public CheckSettings withBounds(
            Duration longestGap, Map<Integer, Duration> byStep, Duration longestAnswer) {
        Times others =
                new Times(times.afterFault, longestGap, byStep, times.recovery, longestAnswer);
        return new CheckSettings(
                kinds, others, wgl, ttlSlackPercent, voidPercent, steadyLeader, clockShiftsMillis);
    }
}
