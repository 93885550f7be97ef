package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.NumberedCommand;
import io.raftlock.protocol.Request;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The first attempt to take up a detached hold succeeds if its time is not over, and no other one
 * does. An attempt that was cancelled does not count. That nobody else gets the lock meanwhile
 * follows from invariant 11, since the client that detached the hold goes on believing that the
 * lock is taken.
 */
final class DetachedHoldCheck extends Check {
    /** By how much the clocks of nodes may be faster than that of the history. */
    private static final int SLACK_PERCENT = 2;

    private record Detached(String lock, long token) {}

    DetachedHoldCheck() {
        super(
                20,
                "detached holds",
                "a detached hold can be taken up until it expires, and only once",
                "attempts to take up a hold");
    }

    @Override
    void run(Evidence evidence, Findings findings) {
        Map<Detached, Long> reservedMillis = reservedMillis(evidence);
        UnreliableClocks clocks = new UnreliableClocks(evidence);
        Map<Detached, Long> untilNanos = new HashMap<>();
        Map<Detached, List<Operation>> attempts = new HashMap<>();
        for (Operation call : evidence.history().operations()) {
            Detached hold = new Detached(call.lock(), call.invoked().token());
            if (call.action() == Action.DETACH && call.isOk()) {
                long millis = reservedMillis.getOrDefault(hold, 0L) * (100 - SLACK_PERCENT) / 100;
                untilNanos.put(hold, call.invokedNanos() + TimeUnit.MILLISECONDS.toNanos(millis));
            } else if (call.action() == Action.TAKE_UP) {
                findings.examined();
                List<Operation> earlier = attempts.computeIfAbsent(hold, any -> new ArrayList<>());
                long until = untilNanos.getOrDefault(hold, 0L);
                if (earlier.stream().allMatch(each -> isUndoneBefore(each, call, evidence))
                        && isRefused(call)
                        && call.returnedNanos() < until
                        && !clocks.ofNodesWereUnreliable(call.invokedNanos(), until)) {
                    report("%s was refused, although the hold had been detached", call, findings);
                }
                if (call.isOk() && earlier.stream().anyMatch(Operation::isOk)) {
                    report("%s succeeded, although the hold had been taken up", call, findings);
                }
                earlier.add(call);
            }
        }
    }

    /** Returns for how long each hold was to stay detached, as its client asked. */
    private static Map<Detached, Long> reservedMillis(Evidence evidence) {
        Map<Detached, Long> reservedMillis = new HashMap<>();
        for (NumberedCommand request : evidence.ledger().requests()) {
            if (request.command().request() instanceof Request.DetachHold detach) {
                reservedMillis.put(
                        new Detached(detach.name().value(), detach.token()),
                        detach.reservedMillis());
            }
        }
        return reservedMillis;
    }

    /** Whether an attempt was cancelled, and so restored the reservation, before the next one. */
    private static boolean isUndoneBefore(Operation attempt, Operation next, Evidence evidence) {
        long asked =
                evidence.ledger().acquiresOf(next.call()).stream()
                        .mapToLong(request -> request.first().position())
                        .min()
                        .orElse(Long.MAX_VALUE);
        return evidence.holdsOf(attempt).stream()
                .anyMatch(
                        held ->
                                held.how() == EndReason.CANCELLED
                                        && held.granted() > evidence.ledger().format6At()
                                        && held.ended() < asked);
    }

    /** A call that got no answer in time fails as well. */
    private static boolean isRefused(Operation call) {
        return call.result() == Result.FAIL && LogPositions.saysTaken(call);
    }

    private static void report(String text, Operation call, Findings findings) {
        findings.add(text.formatted(call), call.returnedNanos(), call.call());
    }
}
