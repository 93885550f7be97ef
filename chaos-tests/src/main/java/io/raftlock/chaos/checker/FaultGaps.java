package io.raftlock.chaos.checker;

import io.raftlock.chaos.checker.Outages.Outage;
import io.raftlock.chaos.history.Event.Phase;
import io.raftlock.chaos.history.FaultInterval;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.history.RunHistory;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Measures how long no call succeeded during and after a fault. */
final class FaultGaps {
    /** How far the window of a fault reaches into the next fault. Shorter than any bound. */
    private static final Duration SHARED = Duration.ofSeconds(1);

    private final Evidence evidence;
    private final long[] answers;
    private final NodeStarts starts;
    private final List<Outage> outages;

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
        outages = Outages.of(evidence.history(), starts);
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
                long answered = nextAnswerNanos(earlier.endedNanos());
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

    private long nextAnswerNanos(long nanos) {
        int next = firstFrom(nanos);
        return next < answers.length ? answers[next] : Long.MAX_VALUE;
    }

    private int firstFrom(long nanos) {
        int found = Arrays.binarySearch(answers, nanos);
        return found >= 0 ? found : -found - 1;
    }

    /**
     * Returns the longest time without a successful call in the window of a fault. An outage that
     * other faults caused does not count, and neither does the election that follows it.
     */
    Duration longest(FaultInterval fault) {
        Window window = window(fault);
        long fromNanos = window.fromNanos;
        long longest = 0;
        for (Outage outage : outages) {
            if (outage.fromNanos() < window.toNanos && !outage.isCausedBy(fault)) {
                longest = Math.max(longest, longestNanos(fromNanos, outage.fromNanos()));
                fromNanos = Math.max(fromNanos, recoveryNanos(outage));
            }
        }
        return Duration.ofNanos(Math.max(longest, longestNanos(fromNanos, window.toNanos)));
    }

    /** Returns when the cluster recovered from an outage, or when it should have. */
    private long recoveryNanos(Outage outage) {
        long boundNanos = evidence.settings().times().recovery().toNanos();
        return Math.min(nextAnswerNanos(outage.toNanos()), outage.toNanos() + boundNanos);
    }

    /** Returns the longest time without a successful call in a period, or 0 if it is empty. */
    private long longestNanos(long fromNanos, long toNanos) {
        long before = fromNanos;
        long longest = 0;
        for (int i = firstFrom(fromNanos); i < answers.length && answers[i] <= toNanos; i++) {
            longest = Math.max(longest, answers[i] - before);
            before = answers[i];
        }
        return Math.max(longest, toNanos - before);
    }

    private static long[] okAnswers(RunHistory history) {
        return history.operations().stream()
                .filter(call -> call.isOk() && !call.mayBeLocal() && !call.isOfOperator())
                .mapToLong(Operation::returnedNanos)
                .sorted()
                .toArray();
    }
}
