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
 * While only a minority of the nodes has faults, grants resume within a fixed bound, and no client
 * with the default TTL loses its session or a lock. Unlike in the {@link LivenessCheck}, nothing
 * extends the bound.
 */
public final class ProgressCheck extends Check {
    /** The number of the invariant. */
    public static final int INVARIANT = 31;

    private static final Duration BOUND = Duration.ofSeconds(5);
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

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
                history.faults().stream().filter(fault -> !hitsMinority(fault, history)).toList();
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
        checkSessions(history, excuses, findings);
    }

    /** The workload's holds are short, so most lost sessions take no lock with them. */
    private static void checkSessions(
            RunHistory history, List<FaultInterval> excuses, Findings findings) {
        Set<String> clients = SteadyGrants.clients(history);
        List<Event.SessionSeen> losses =
                history.all(Event.SessionSeen.class)
                        .filter(seen -> seen.state().equals("LOST"))
                        .filter(seen -> clients.contains(seen.client()))
                        .toList();
        for (Event.SessionSeen loss : losses) {
            long fromNanos = loss.atNanos() - DEFAULT_TTL.toNanos();
            if (excuses.stream().noneMatch(fault -> fault.touches(fromNanos, loss.atNanos()))) {
                findings.add(
                        "%s lost its session, although a majority was healthy"
                                .formatted(loss.client()),
                        loss.atNanos());
            }
        }
    }

    private static boolean hitsMinority(FaultInterval fault, RunHistory history) {
        Set<String> hit = new HashSet<>();
        history.faults().stream()
                .filter(other -> other.touches(fault.beganNanos(), fault.endedNanos()))
                .forEach(other -> hit.addAll(other.targets()));
        long nodes =
                history.all(Event.NodeStarted.class)
                        .map(Event.NodeStarted::node)
                        .distinct()
                        .count();
        return hit.size() <= Math.max(1, (nodes - 1) / 2)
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
