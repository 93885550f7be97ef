package io.raftlock.chaos.run;

import io.raftlock.chaos.fault.SupportedFaults;
import io.raftlock.chaos.host.Capabilities;
import io.raftlock.chaos.schedule.Schedule;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Negative controls: runs with a planted bug, which must fail. They show that the checks can find
 * bugs.
 */
final class Controls {
    /**
     * One negative control.
     *
     * @param bug name of the planted bug, or empty for a store that ignores fencing tokens
     * @param shownBy invariants of which at least one must be violated. Others can be violated for
     *     other reasons
     */
    record Control(String schedule, String bug, List<Integer> shownBy) {
        @Override
        public String toString() {
            return bug.isEmpty() ? "a store that accepts any token" : bug;
        }
    }

    /** Acknowledged entries are not on disk when the power fails. */
    static final Control POWER = new Control("control-power", "NO_SYNC", List.of(2, 3, 5, 6, 8));

    /** A retried request takes effect again. */
    static final Control RETRIES =
            new Control("control-retries", "REQUESTS_ARE_NOT_REMEMBERED", List.of(5, 6, 8));

    static final List<Control> ALL =
            List.of(
                    POWER,
                    RETRIES,
                    new Control("paused-clients", "", List.of(4)),
                    new Control("control-reads", "READS_ARE_OF_LOCAL_STATE", List.of(2)),
                    new Control("control-waiters", "WAITS_OUTLIVE_THEIR_SESSION", List.of(8, 12)),
                    new Control(
                            "control-expiry", "AN_EXPIRY_IS_NOT_CHECKED_AGAIN", List.of(2, 5, 8)),
                    new Control(
                            "control-permits", "A_SEMAPHORE_GRANTS_A_PERMIT_TOO_MANY", List.of(11)),
                    new Control(
                            "control-resizes",
                            "A_RESIZE_WAITS_UNTIL_THE_SEMAPHORE_IS_FREE",
                            List.of(11)),
                    new Control("control-latches", "A_LATCH_OPENS_EARLY", List.of(21)),
                    new Control("control-sets", "A_SET_OMITS_ITS_LAST_LOCK", List.of(11)),
                    new Control("control-sets", "A_DETACHED_HOLD_ENDS_AT_ONCE", List.of(11, 20)),
                    new Control("control-wal", "A_DELETED_WAL_GOES_UNNOTICED", List.of(2, 3, 5, 8)),
                    new Control("control-disk", "WIPED_NODES_VOTE_AGAIN", List.of(2, 3, 5, 8)),
                    new Control(
                            "control-recalls",
                            "A_CACHED_LOCK_IS_TAKEN_AFTER_ITS_RECALL",
                            List.of(23)),
                    new Control(
                            "control-leases",
                            "A_CACHED_LOCK_IS_TAKEN_AFTER_THE_LEASE",
                            List.of(22)),
                    new Control(
                            "control-hand-off",
                            "A_LOCK_IS_HANDED_OFF_BEYOND_ITS_LIMIT",
                            List.of(24)),
                    new Control(
                            "control-hand-off",
                            "A_LOCK_IS_HANDED_OFF_WITHOUT_A_CONFIRMED_LEASE",
                            List.of(22)),
                    new Control("control-keys", "ANY_VALUE_MATCHES_A_KEY", List.of(26, 27)),
                    new Control("control-keys", "A_KEY_EXPIRES_EARLY", List.of(11)),
                    new Control(
                            "control-keys", "A_POLL_IS_ANSWERED_FROM_AN_EARLIER_READ", List.of(27)),
                    new Control(
                            "control-redis-retries",
                            "A_REDIS_COMMAND_IS_RETRIED_UNDER_A_NEW_NUMBER",
                            List.of(26)),
                    new Control(
                            "control-redis-outage",
                            "AN_UNKNOWN_OUTCOME_IS_REPORTED_AS_AN_ERROR",
                            List.of(26)),
                    new Control(
                            "control-operator", "A_FORCED_RELEASE_IGNORES_ITS_TOKEN", List.of(28)),
                    new Control("control-operator", "A_QUOTA_REFUSES_ITS_LAST_PLACE", List.of(29)),
                    new Control("control-minimum", "A_MINIMUM_HOLD_ENDS_EARLY", List.of(11)),
                    new Control("control-http", "AN_HTTP_CANCEL_MISSES_A_GRANT", List.of(7)),
                    new Control("half-working", "A_STUCK_LEADER_STAYS", List.of(31)),
                    new Control("half-working", "HEALTH_IGNORES_STALLS", List.of(32)));

    private Controls() {}

    /**
     * Runs all controls that this machine supports, and returns whether each one failed as it must.
     */
    static boolean allFail(Capabilities machine, Layout layout, Path folder, PrintStream out)
            throws IOException {
        boolean isGood = true;
        for (Control control : ALL) {
            isGood &=
                    !isPossible(control, machine, layout, out)
                            || fails(control, machine, layout, folder, out).isGood();
        }
        return isGood;
    }

    /** Whether the machine supports all faults of a control. Prints the reason if not. */
    static boolean isPossible(Control control, Capabilities machine, Layout layout, PrintStream out)
            throws IOException {
        Schedule schedule = NamedSchedules.find(control.schedule);
        SupportedFaults possible = TestBed.possible(layout, machine);
        boolean isPossible =
                schedule.steps().stream().allMatch(step -> possible.kinds().contains(step.kind()));
        if (!isPossible) {
            out.printf("control skipped: %s: %s%n", control, possible.missing());
        }
        return isPossible;
    }

    /** Runs one control. Prints the violated invariants and the duration. */
    static Trial fails(
            Control control, Capabilities machine, Layout layout, Path folder, PrintStream out)
            throws IOException {
        long start = System.nanoTime();
        Schedule schedule = NamedSchedules.find(control.schedule);
        Path own = RunFolders.fresh(folder, "control-" + ALL.indexOf(control));
        ChaosRun.Result result =
                ChaosRun.run(
                        new RunOptions(schedule, layout, control.bug, !control.bug.isEmpty(), own),
                        machine,
                        out);
        out.printf(
                "control: %s: %s, must be FAILED by one of %s; seed %d, %d s, violated invariants"
                        + " %s, %s%n",
                control,
                result.verdict(),
                control.shownBy,
                schedule.seed(),
                Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                result.broken(),
                own);
        return new Trial(
                !Collections.disjoint(result.broken(), control.shownBy),
                "%s must break one of the invariants %s, but was %s"
                        .formatted(control, control.shownBy, result.summary()));
    }
}
