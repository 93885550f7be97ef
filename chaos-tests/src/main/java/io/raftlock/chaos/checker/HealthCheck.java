package io.raftlock.chaos.checker;

import io.raftlock.chaos.checker.FaultGaps.Window;
import io.raftlock.chaos.history.Event;

import java.time.Duration;

/** No node reports that the cluster can grant locks when it has long granted none. */
final class HealthCheck extends Check {
    private static final Duration BOUND = Duration.ofSeconds(10);

    /** The cluster may recover this much earlier than a client that has to reconnect. */
    private static final Duration RECONNECT = Duration.ofSeconds(2);

    HealthCheck() {
        super(
                32,
                "truthful health",
                "after 10 s without a grant, the health page and its metric say so",
                "reports during outages");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        for (Window gap : SteadyGrants.of(evidence.history()).gaps()) {
            if (gap.length().compareTo(BOUND) > 0) {
                evidence.history()
                        .all(Event.HealthSeen.class)
                        .filter(seen -> seen.atNanos() >= gap.fromNanos() + BOUND.toNanos())
                        .filter(seen -> seen.atNanos() <= gap.toNanos() - RECONNECT.toNanos())
                        .forEach(seen -> check(seen, gap, findings));
            }
        }
    }

    private static void check(Event.HealthSeen seen, Window gap, Findings findings) {
        findings.examined();
        if (seen.byPage() || seen.byMetric()) {
            findings.add(
                    "the %s of %s said that locks can be granted, %,d ms after the last grant"
                            .formatted(
                                    seen.byPage() ? "health page" : "metric",
                                    seen.node(),
                                    Duration.ofNanos(seen.atNanos() - gap.fromNanos()).toMillis()),
                    seen.atNanos());
        }
    }
}
