package io.raftlock.server.redis;

import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Forwards a command that changes a count, but only while its caller can still be waiting for it.
 * Afterwards the caller may have sent a copy, and both would count.
 */
record CountedCall(Upstreams upstreams, long arrivalNanos, BooleanSupplier hasCallerLeft) {
    /** Less than the 3 s for which Redisson waits by default. */
    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    static boolean changesCount(KeyTransaction transaction) {
        for (KeyTransaction.Step step : transaction.steps()) {
            if (step.change().action().changesCount()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the reply to a refused EVAL. After TRYAGAIN, Redisson 3.17 and earlier ignore all
     * further replies to the call: they run it three more times, and then report a failure. A
     * closed connection makes them resend it only until it succeeds. They use neither EVALSHA nor
     * receipts.
     */
    static Reply replyToEval(Refusal refusal, Plan plan) {
        KeyTransaction transaction = plan.transaction();
        boolean isUnsafeToRetry =
                (transaction.usesCounts() || plan.publishes())
                        && !transaction.steps().isEmpty()
                        && transaction.steps().stream()
                                .noneMatch(
                                        step ->
                                                step.change().action()
                                                        == KeyTransaction.Action.KEEP_RECEIPT);
        return refusal.isTemporary() && isUnsafeToRetry ? Reply.HANG_UP : refusal.reply();
    }

    CompletableFuture<KeyResult> transact(RedisCaller caller, KeyTransaction transaction) {
        // A command that the network has delayed can arrive together with the end of its
        // connection, which the event loop reports before it runs this task.
        CompletableFuture<Void> inputRead = new CompletableFuture<>();
        upstreams.schedule(() -> inputRead.complete(null), 0);
        return inputRead.thenCompose(
                read -> {
                    if (!isCallerWaiting()) {
                        throw new Refusal(
                                "TRYAGAIN the command was not run, because it was delayed or its connection has ended: try again");
                    }
                    return upstreams.of(caller).transact(transaction, this::isCallerWaiting);
                });
    }

    private boolean isCallerWaiting() {
        return !hasCallerLeft.getAsBoolean() && upstreams.nanoTime() - arrivalNanos < TIMEOUT_NANOS;
    }
}
