package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Phase;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;

import java.time.Duration;
import java.util.Arrays;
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

    /** How far the window of a fault reaches into the next fault. Shorter than any bound. */
    private static final Duration SHARED = Duration.ofSeconds(1);

    LivenessCheck() {
        super(
                INVARIANT,
                "liveness",
                "calls succeed again soon after each fault, and every call returns in time",
                "faults and calls");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        long[] answers = okAnswers(evidence.history());
        NodeStarts starts = new NodeStarts(evidence.history());
        for (FaultInterval fault : evidence.history().faults()) {
            findings.examined();
            // A fault of the leader has no target while nobody leads, and then changes nothing.
            if (!fault.targets().isEmpty()) {
                checkGap(fault, answers, starts, evidence, findings);
            }
        }
        checkCalls(evidence, findings);
    }

    /**
     * Returns for each fault the longest time without an OK answer, from when the fault began until
     * some time after it ended.
     */
    public static List<Duration> longestGaps(Evidence evidence) {
        long[] answers = okAnswers(evidence.history());
        NodeStarts starts = new NodeStarts(evidence.history());
        return evidence.history().faults().stream()
                .map(fault -> gap(window(fault, answers, starts, evidence), answers))
                .toList();
    }

    private static long[] okAnswers(RunHistory history) {
        return history.operations().stream()
                .filter(call -> call.isOk() && !call.mayBeLocal() && !call.isOfOperator())
                .mapToLong(Operation::returnedNanos)
                .sorted()
                .toArray();
    }

    private record Window(long fromNanos, long toNanos) {
        Duration length() {
            return Duration.ofNanos(toNanos - fromNanos);
        }
    }

    private static Window window(
            FaultInterval fault, long[] answers, NodeStarts starts, Evidence evidence) {
        RunHistory history = evidence.history();
        long lastNanos = history.beganNanos(Phase.FINAL).orElse(history.endNanos());
        long recoveryNanos = evidence.settings().times().recovery().toNanos();
        long endNanos =
                fault.ended() == null
                        ? lastNanos
                        : Math.min(lastNanos, fault.endedNanos() + recoveryNanos);
        endNanos = Math.min(endNanos, takenOverNanos(fault, history));
        long fromNanos =
                Math.max(
                        starts.majorityNanos(fault),
                        earlierRecoveryNanos(fault, answers, evidence));
        return new Window(Math.min(fromNanos, endNanos), endNanos);
    }

    /**
     * Returns when the cluster recovered from the faults that ended before this one began, or when
     * it should have, if that is earlier. An outage until then is not an effect of this fault.
     */
    private static long earlierRecoveryNanos(
            FaultInterval fault, long[] answers, Evidence evidence) {
        long latest = Long.MIN_VALUE;
        for (FaultInterval earlier : evidence.history().faults()) {
            if (!earlier.targets().isEmpty() && earlier.endedNanos() < fault.beganNanos()) {
                Duration bound = evidence.settings().times().gap(earlier.began().step());
                int next = firstFrom(earlier.endedNanos(), answers);
                long answered = next < answers.length ? answers[next] : Long.MAX_VALUE;
                latest =
                        Math.max(
                                latest, Math.min(answered, earlier.beganNanos() + bound.toNanos()));
            }
        }
        return latest;
    }

    /**
     * Returns when a gap stops counting against a fault because the next fault has begun. This
     * shortens the window of a fault that began late.
     */
    private static long takenOverNanos(FaultInterval fault, RunHistory history) {
        return history.faults().stream()
                .filter(
                        later ->
                                !later.targets().isEmpty()
                                        && later.beganNanos() > fault.endedNanos())
                .mapToLong(later -> later.beganNanos() + SHARED.toNanos())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static int firstFrom(long nanos, long[] answers) {
        int found = Arrays.binarySearch(answers, nanos);
        return found >= 0 ? found : -found - 1;
    }

    private static Duration gap(Window window, long[] answers) {

        long before = window.fromNanos;
        long longest = 0;
        for (int i = firstFrom(window.fromNanos, answers);
                i < answers.length && answers[i] <= window.toNanos;
                i++) {
            longest = Math.max(longest, answers[i] - before);
            before = answers[i];
        }
        return Duration.ofNanos(Math.max(longest, window.toNanos - before));
    }

    /** A bound with its extension by stalls of the machine. */
    private record Bound(Duration usual, Duration allowed) {
        static Bound of(Duration usual, Window window, RunHistory history) {
            Duration stood = history.stalls().within(window.fromNanos, window.toNanos);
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
            FaultInterval fault,
            long[] answers,
            NodeStarts starts,
            Evidence evidence,
            Findings findings) {
        CheckSettings.Times times = evidence.settings().times();
        Duration usual = times.gap(fault.began().step());
        Window window = window(fault, answers, starts, evidence);
        Bound bound = Bound.of(usual, window, evidence.history());
        Duration gap = gap(window, answers);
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
                        "%s had not come back when the run ended, after %,d ms"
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
