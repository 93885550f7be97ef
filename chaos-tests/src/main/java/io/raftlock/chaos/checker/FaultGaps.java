package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Phase;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;

import java.time.Duration;
import java.util.Arrays;

/** Measures how long no call succeeded during and after a fault. */
final class FaultGaps {
    /** How far the window of a fault reaches into the next fault. Shorter than any bound. */
    private static final Duration SHARED = Duration.ofSeconds(1);

    private final Evidence evidence;
    private final long[] answers;
    private final NodeStarts starts;

    /** A period of the run. */
    record Window(long fromNanos, long toNanos) {
        Duration length() {
            return Duration.ofNanos(toNanos - fromNanos);
        }
    }

    FaultGaps(Evidence evidence) {
        this.evidence = evidence;
        answers = okAnswers(evidence.history());
        starts = new NodeStarts(evidence.history());
    }

    /** Returns the period in which a gap counts against a fault. */
    Window window(FaultInterval fault) {
        RunHistory history = evidence.history();
        long lastNanos = history.beganNanos(Phase.FINAL).orElse(history.endNanos());
        long recoveryNanos = evidence.settings().times().recovery().toNanos();
        long endNanos =
                fault.ended() == null
                        ? lastNanos
                        : Math.min(lastNanos, fault.endedNanos() + recoveryNanos);
        endNanos = Math.min(endNanos, takenOverNanos(fault, history));
        long fromNanos = Math.max(starts.majorityNanos(fault), earlierRecoveryNanos(fault));
        return new Window(Math.min(fromNanos, endNanos), endNanos);
    }

    /**
     * Returns when the cluster recovered from the faults that ended before this one began, or when
     * it should have, if that is earlier. An outage until then is not an effect of this fault.
     */
    private long earlierRecoveryNanos(FaultInterval fault) {
        long latest = Long.MIN_VALUE;
        for (FaultInterval earlier : evidence.history().faults()) {
            if (!earlier.targets().isEmpty() && earlier.endedNanos() < fault.beganNanos()) {
                Duration bound = evidence.settings().times().gap(earlier.began().step());
                int next = firstFrom(earlier.endedNanos());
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

    private int firstFrom(long nanos) {
        int found = Arrays.binarySearch(answers, nanos);
        return found >= 0 ? found : -found - 1;
    }

    /** Returns the longest time without a successful call in a period. */
    Duration longest(Window window) {
        long before = window.fromNanos;
        long longest = 0;
        for (int i = firstFrom(window.fromNanos);
                i < answers.length && answers[i] <= window.toNanos;
                i++) {
            longest = Math.max(longest, answers[i] - before);
            before = answers[i];
        }
        return Duration.ofNanos(Math.max(longest, window.toNanos - before));
    }

    private static long[] okAnswers(RunHistory history) {
        return history.operations().stream()
                .filter(call -> call.isOk() && !call.mayBeLocal() && !call.isOfOperator())
                .mapToLong(Operation::returnedNanos)
                .sorted()
                .toArray();
    }
}
