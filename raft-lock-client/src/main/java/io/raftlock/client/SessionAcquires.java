package io.raftlock.client;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The acquires of a session, until each holds its lock or has ended. Owned by the loop. */
final class SessionAcquires {
    /**
     * An acquire may be refused as ALREADY_HELD while the owner's previous one is being cancelled,
     * and even shortly after the answer to that cancel.
     */
    private static final int MAX_RESUBMISSIONS = 10;

    private final ClientSession session;
    private final Loop loop;
    private final RequestSender sender;
    private final SessionHolds holds;
    private final Callbacks callbacks;
    private final AcquireQueue queue = new AcquireQueue();

    /** Acquires to be sent again under a new number, after a pause. */
    private final Set<AcquireCall> delayed = new LinkedHashSet<>();

    SessionAcquires(
            ClientSession session,
            Loop loop,
            RequestSender sender,
            SessionHolds holds,
            Callbacks callbacks) {
        this.session = session;
        this.loop = loop;
        this.sender = sender;
        this.holds = holds;
        this.callbacks = callbacks;
    }

    void submit(AcquireCall call) {
        call.join(session);
        sender.submit(call);
    }

    /** The caller has given up: whatever its acquire gets must be released. */
    void giveUp(AcquireCall call) {
        if (!call.wasSent()) {
            sender.withdraw(call);
            delayed.remove(call);
            holds.cache().giveUp(call);
        } else {
            CancelCall cancel = call.startCancel();
            if (cancel != null) {
                cancel.join(session);
                sender.submitUrgent(cancel);
            }
        }
    }

    /** Whether a call waits for a lock. */
    boolean isInQueue() {
        return !queue.isEmpty();
    }

    /** Returns the acquires that the next keep-alive asks about. */
    List<Long> nextPending() {
        return queue.nextPending();
    }

    /** Returns the calls that wait, for a lock or for the cluster. */
    List<AcquireCall> waiting() {
        List<AcquireCall> waiting = sender.acquires();
        waiting.addAll(queue.calls());
        waiting.addAll(delayed);
        waiting.addAll(holds.cache().waiting());
        return waiting;
    }

    /** The lock is taken, and the acquire waits in its queue. */
    void queued(AcquireCall call, Response.Queued answer) {
        call.stage(AcquireCall.Stage.QUEUED);
        queue.add(call);
        sender.settle(call);
        call.options().reportProgress(new QueuePosition(answer.position()), callbacks);
        call.queued();
    }

    /**
     * Handles a grant. It may arrive as an answer, as a push and with a keep-alive, each more than
     * once.
     */
    void granted(AcquireCall call, Response.Grant grant) {
        call.stage(AcquireCall.Stage.HELD);
        forget(call);
        Hold granted = holds.create(call, grant);
        LossReason reason = granted.lossReason();
        if (reason != null) {
            lost(call, reason);
            giveUp(call);
            return;
        }
        Hold hold = holds.add(call, granted, grant);
        call.held();
        if (call.complete(Optional.of(hold))) {
            // A use of a cached lock has no maxHold, and may be over already while its lock stays.
            if (hold.cached() == null) {
                hold.startTimer();
            }
        } else {
            // The caller gave up first; its cancel frees the lock.
            Hold unused = holds.remove(call.number());
        }
    }

    void refused(AcquireCall call, Response.Refused refused) {
        if (isBesideCancel(call, refused.code())) {
            resubmit(call);
            return;
        }
        ended(call);
        // A hold to take up can be over.
        if (refused.code() == ErrorCode.NOT_AVAILABLE || refused.code() == ErrorCode.NOT_HOLDER) {
            call.complete(Optional.empty());
        } else {
            call.fail(() -> Messages.refusal(call.name(), refused));
        }
    }

    /** Whether it may have been refused because of the owner's previous acquire. */
    private boolean isBesideCancel(AcquireCall call, ErrorCode code) {
        return (code == ErrorCode.ALREADY_HELD || code == ErrorCode.UPGRADE_NOT_ALLOWED)
                && (sender.isCancelling(call.name(), call.owner())
                        || (code == ErrorCode.ALREADY_HELD
                                && call.countResubmission() < MAX_RESUBMISSIONS));
    }

    /**
     * Sends the acquire again after a pause, under a new number, as the cancel of the owner's
     * previous one has to arrive first.
     */
    private void resubmit(AcquireCall call) {
        ended(call);
        if (call.promise().isSettled()) {
            return;
        }
        call.stage(AcquireCall.Stage.REQUESTED);
        call.join(session);
        delayed.add(call);
        Loop.Timer unused =
                loop.schedule(
                        () -> {
                            if (delayed.remove(call)) {
                                sender.submit(call);
                            }
                        },
                        sender.retryPauseNanos(call));
    }

    /** The hold ended before its caller learnt of it. */
    private static void lost(AcquireCall call, LossReason reason) {
        if (call.isTry()) {
            call.complete(Optional.empty());
        } else {
            call.fail(() -> new LockLostException(call.name().value(), reason));
        }
    }

    /** The acquire neither waits nor holds, and never will. */
    void ended(AcquireCall call) {
        call.stage(AcquireCall.Stage.ENDED);
        forget(call);
    }

    private void forget(AcquireCall call) {
        queue.remove(call);
        sender.settle(call);
    }

    /** Returns the acquire with this number if it waits, or null. */
    @Nullable AcquireCall find(long number) {
        AcquireCall call = queue.find(number);
        return call == null && sender.find(number) instanceof AcquireCall asked ? asked : call;
    }

    /** The acquire with this number was in the queue, and neither waits nor holds any more. */
    void gone(long number, LossReason reason) {
        AcquireCall call = queue.find(number);
        if (call != null) {
            ended(call);
            lost(call, reason);
        }
    }

    /**
     * The session has ended: all that wait in a queue fail.
     *
     * @return the acquires that were never sent
     */
    List<AcquireCall> end(Supplier<? extends RuntimeException> failure) {
        queue.calls().forEach(call -> call.fail(failure));
        List<AcquireCall> unsent = sender.takeUnsentAcquires();
        unsent.addAll(delayed);
        delayed.clear();
        return unsent;
    }
}
