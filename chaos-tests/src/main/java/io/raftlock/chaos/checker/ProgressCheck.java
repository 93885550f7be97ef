package io.raftlock.chaos.checker;

import io.raftlock.chaos.checker.FaultGaps.Window;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * While at most one node has a fault, grants resume within a fixed bound, and no holder with the
 * default TTL loses its lock. Unlike in the {@link LivenessCheck}, nothing extends the bound.
 */
public final class ProgressCheck extends Check {
    /** The number of the invariant. */
    public static final int INVARIANT = 31;

    private static final Duration BOUND = Duration.ofSeconds(5);

    ProgressCheck() {
        super(
                INVARIANT,
                "progress",
                "with a healthy majority, grants resume within 5 s and holders keep their locks",
                "grants");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        RunHistory history = evidence.history();
        SteadyGrants steady = SteadyGrants.of(history);
        List<FaultInterval> excuses =
                history.faults().stream().filter(fault -> !hitsOneNode(fault, history)).toList();
        findings.examined(steady.grants().size());
        for (Window gap : steady.gaps()) {
            Duration counted = longestOutside(gap, excuses);
            if (counted.compareTo(BOUND) > 0) {
                findings.add(
                        "nothing was granted for %,d ms, although a majority was healthy"
                                .formatted(counted.toMillis()),
                        gap.fromNanos());
            }
        }
        for (Operation grant : steady.grants()) {
            for (Event.Believed belief : history.beliefs(grant.call())) {
                // The belief has the time of the last confirmation, which may be long before the
                // loss.
                if (belief.lost()
                        && excuses.stream()
                                .noneMatch(
                                        fault ->
                                                fault.touches(
                                                        grant.invokedNanos(),
                                                        belief.atNanos() + 2 * BOUND.toNanos()))) {
                    findings.add(
                            "%s lost its lock, although a majority was healthy".formatted(grant),
                            belief.atNanos(),
                            grant.call());
                }
            }
        }
    }

    private static boolean hitsOneNode(FaultInterval fault, RunHistory history) {
        Set<String> hit = new HashSet<>();
        history.faults().stream()
                .filter(other -> other.touches(fault.beganNanos(), fault.endedNanos()))
                .forEach(other -> hit.addAll(other.targets()));
        return hit.size() <= 1
                && history.all(Event.ClientStarted.class)
                        .noneMatch(client -> hit.contains(client.process()));
    }

    /** Returns the longest part of a gap that none of the faults covers. */
    private static Duration longestOutside(Window gap, List<FaultInterval> faults) {
        long fromNanos = gap.fromNanos();
        long longest = 0;
        for (FaultInterval fault : faults) {
            if (fault.touches(fromNanos, gap.toNanos())) {
                longest = Math.max(longest, fault.beganNanos() - fromNanos);
                fromNanos = Math.min(fault.endedNanos(), gap.toNanos());
            }
        }
        return Duration.ofNanos(Math.max(longest, gap.toNanos() - fromNanos));
    }
}
