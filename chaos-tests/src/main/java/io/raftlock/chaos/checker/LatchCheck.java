package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.Ledger;
import io.raftlock.chaos.ledger.NumberedCommand;
import io.raftlock.protocol.Request;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A latch opens when it has been counted down to zero, and never closes again, according to what
 * clients saw. That nobody waits for an open latch is invariant 13.
 */
final class LatchCheck extends Check {
    LatchCheck() {
        super(
                21,
                "latches",
                "a latch opens when it has been counted down to zero, and stays open",
                "calls on latches");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Map<String, Integer> counts = counts(evidence.ledger());
        evidence.history()
                .byLock()
                .forEach(
                        (lock, calls) -> {
                            if (counts.containsKey(lock)) {
                                findings.examined(calls.size());
                                checkOpensInTime(calls, counts.get(lock), findings);
                                checkStaysOpen(calls, findings);
                            }
                        });
    }

    /** Returns the number from which each latch is counted down. A read does not fix it. */
    private static Map<String, Integer> counts(Ledger ledger) {
        Map<String, Integer> counts = new HashMap<>();
        Map<String, Integer> read = new HashMap<>();
        for (NumberedCommand request : ledger.requests()) {
            if (request.command().request() instanceof Request.CountDown down) {
                (down.by() > 0 ? counts : read).putIfAbsent(down.name().value(), down.count());
            }
        }
        read.forEach(counts::putIfAbsent);
        return counts;
    }

    /** Whether the call knows that the latch is open. */
    private static boolean isOpen(Operation call) {
        return call.isOk()
                && (call.action() == Action.AWAIT
                        || (call.action() == Action.COUNT_DOWN && call.token() == 0));
    }

    /**
     * When somebody knows that a latch is open, enough calls must have begun to count it down. One
     * of them was the last: it returned zero, or its answer is unknown.
     */
    private static void checkOpensInTime(List<Operation> calls, int count, Findings findings) {
        List<Operation> effective =
                calls.stream()
                        .filter(call -> call.action() == Action.COUNT_DOWN)
                        .filter(call -> call.result() != Result.FAIL)
                        .toList();
        long enoughNanos = beganNanos(effective.stream().skip(count - 1L));
        long lastNanos = beganNanos(effective.stream().filter(call -> call.token() == 0));
        calls.stream()
                .filter(LatchCheck::isOpen)
                .filter(call -> call.returnedNanos() < Math.max(enoughNanos, lastNanos))
                .forEach(
                        call ->
                                report(
                                        "%s found the latch open before its count of %d was used up"
                                                .formatted(call, count),
                                        call,
                                        findings));
    }

    /** Returns when the first of these calls began, which are in that order. */
    private static long beganNanos(Stream<Operation> calls) {
        return calls.findFirst().map(Operation::invokedNanos).orElse(Long.MAX_VALUE);
    }

    private static void checkStaysOpen(List<Operation> calls, Findings findings) {
        long openNanos =
                calls.stream()
                        .filter(LatchCheck::isOpen)
                        .mapToLong(Operation::returnedNanos)
                        .min()
                        .orElse(Long.MAX_VALUE);
        calls.stream()
                .filter(call -> call.action() == Action.COUNT_DOWN && call.isOk())
                .filter(call -> !isOpen(call) && call.invokedNanos() > openNanos)
                .forEach(
                        call ->
                                report(
                                        "%s found %d left of the count, although the latch had been open"
                                                .formatted(call, call.token()),
                                        call,
                                        findings));
    }

    private static void report(String text, Operation call, Findings findings) {
        findings.add(text, call.returnedNanos(), call.call());
    }
}
