package io.raftlock.chaos.checker;

import io.raftlock.chaos.checker.FaultGaps.Window;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Phase;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Clients make progress soon after each fault, and each call returns in time.
 *
 * <p>The cluster is not responsible for stalls of the machine, so each bound is extended by the
 * stalls in its period.
 */
public final class LivenessCheck extends Check {
    /** The number of the invariant. */
    public static final int INVARIANT = 14;

    /**
     * Limit for the extension of a bound, because an overloaded cluster may cause the stalls
     * itself.
     */
    static final Duration MOST_ALLOWED = Duration.ofSeconds(10);

    LivenessCheck() {
        super(
                INVARIANT,
                "liveness",
                "calls succeed again soon after each fault, and every call returns in time",
                "faults and calls");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        FaultGaps gaps = new FaultGaps(evidence);
        for (FaultInterval fault : evidence.history().faults()) {
            findings.examined();
            // A fault of the leader has no target while nobody leads, and then changes nothing.
            if (!fault.targets().isEmpty()) {
                checkGap(fault, gaps, evidence, findings);
            }
        }
        checkCalls(evidence, findings);
    }

    /**
     * Returns for each fault the longest time without an OK answer, from when the fault began until
     * some time after it ended.
     */
    public static List<Duration> longestGaps(Evidence evidence) {
        FaultGaps gaps = new FaultGaps(evidence);
        return evidence.history().faults().stream().map(gaps::longest).toList();
    }

    /** A bound with its extension by stalls of the machine. */
    private record Bound(Duration usual, Duration allowed) {
        static Bound of(Duration usual, Window window, RunHistory history) {
            Duration stood = history.stalls().within(window.fromNanos(), window.toNanos());
            return new Bound(usual, stood.compareTo(MOST_ALLOWED) > 0 ? MOST_ALLOWED : stood);
        }

        boolean isBroken(Duration lasted) {
            return lasted.compareTo(usual.plus(allowed)) > 0;
        }

        @Override
        public String toString() {
            String own = "%,d ms".formatted(usual.toMillis());
            return allowed.isZero()
                    ? own
                    : "%s and %,d ms for stalls of the machine".formatted(own, allowed.toMillis());
        }
    }

    private static void checkGap(
            FaultInterval fault, FaultGaps gaps, Evidence evidence, Findings findings) {
        CheckSettings.Times times = evidence.settings().times();
        Duration usual = times.gap(fault.began().step());
        Window window = gaps.window(fault);
        Bound bound = Bound.of(usual, window, evidence.history());
        Duration gap = gaps.longest(fault);
        if (bound.isBroken(gap)) {
            findings.add(
                    "during and after %s no call succeeded for %,d ms; the bound is %s"
                            .formatted(fault, gap.toMillis(), bound),
                    fault.beganNanos());
        }
    }

    private static void checkCalls(Evidence evidence, Findings findings) {
        RunHistory history = evidence.history();
        long lastNanos = history.beganNanos(Phase.FINAL).orElse(Long.MAX_VALUE);
        long stopNanos = history.beganNanos(Phase.STOP).orElse(history.endNanos());
        Map<String, Long> ended = new HashMap<>();
        history.all(Event.ClientEnded.class)
                .forEach(event -> ended.put(event.client(), event.atNanos()));
        for (Operation call : history.operations()) {
            findings.examined();
            long clientNanos = ended.getOrDefault(call.client(), stopNanos);
            Window window = window(call, Math.min(stopNanos, clientNanos));
            if (waitedUntilClosed(call, lastNanos)) {
                report(
                        "%s waited until its client was closed at the end, although all locks had been released"
                                .formatted(call),
                        call,
                        findings);
            } else if (!call.isAnswered() && clientNanos >= stopNanos) {
                report(
                        "%s had not returned when the run ended, after %,d ms"
                                .formatted(call, window.length().toMillis()),
                        call,
                        findings);
            } else {
                checkCall(call, window, evidence, findings);
            }
        }
    }

    /**
     * Whether a call waited until its client closed in the final phase, when all locks are
     * released.
     */
    private static boolean waitedUntilClosed(Operation call, long lastNanos) {
        Event.Returned returned = call.returned();
        return returned != null
                && returned.atNanos() >= lastNanos
                && returned.detail().equals(Event.Returned.CLOSED);
    }

    private static Window window(Operation call, long endNanos) {
        Event.Returned returned = call.returned();
        return new Window(call.invokedNanos(), returned == null ? endNanos : returned.atNanos());
    }

    private static void checkCall(
            Operation call, Window window, Evidence evidence, Findings findings) {
        Duration usual = evidence.settings().times().answer();
        if (window.length().compareTo(usual) <= 0) {
            return;
        }
        Bound bound = Bound.of(usual, window, evidence.history());
        if (bound.isBroken(window.length())) {
            report(
                    "%s took %,d ms; its bound is %s"
                            .formatted(call, window.length().toMillis(), bound),
                    call,
                    findings);
        }
    }

    private static void report(String text, Operation call, Findings findings) {
        findings.add(text, call.invokedNanos(), call.call());
    }
}
