package io.raftlock.client.internal.session;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.CancelCall;
import io.raftlock.client.internal.request.RequestSender;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** Tracks a session's acquires until they are granted or end. Owned by the loop. */
final class SessionAcquires {
    /**
     * The limit on resubmitting an acquire under a new number. An acquire may be refused as
     * ALREADY_HELD while the owner's previous one is being cancelled or released, and even shortly
     * after the cancel or release is confirmed.
     */
    private static final int MAX_RESUBMISSIONS = 10;

    /** The refusals that an acquire can get if the cluster applies it before an earlier release. */
    private static final Set<ErrorCode> OVERTAKING_REFUSALS =
            EnumSet.of(
                    ErrorCode.NOT_AVAILABLE,
                    ErrorCode.ALREADY_HELD,
                    ErrorCode.WRONG_KIND,
                    ErrorCode.UPGRADE_NOT_ALLOWED,
                    ErrorCode.LIMIT_REACHED);

    private final ClientSession session;
    private final Loop loop;
    private final RequestSender sender;
    private final SessionHolds holds;
    private final AsyncReleases asyncReleases;
    private final Callbacks callbacks;

    /**
     * The acquires that are known to be queued in the cluster, by request number, in polling order.
     */
    private final Map<Long, AcquireCall> queue = new LinkedHashMap<>();

    private final Upgrades upgrades = new Upgrades();

    /**
     * Unsent acquires that are waiting for a retry delay to pass or for earlier releases to finish.
     */
    private final Set<AcquireCall> delayedCalls = new LinkedHashSet<>();

    SessionAcquires(
            ClientSession session,
            Loop loop,
            RequestSender sender,
            SessionHolds holds,
            AsyncReleases asyncReleases,
            Callbacks callbacks) {
        this.session = session;
        this.loop = loop;
        this.sender = sender;
        this.holds = holds;
        this.asyncReleases = asyncReleases;
        this.callbacks = callbacks;
    }

    void submit(AcquireCall call) {
        call.join(session);
        upgrades.trackIfUpgrade(call);
        if (failIfReadHoldEnded(call)) {
            return;
        }
        // A lapsed hold may still exist in the cluster. Its owner is acquiring the lock again, and
        // so has stopped working under it. Without a release, the cluster would refuse the acquire,
        // or treat it as an upgrade.
        for (Hold lapsedHold : holds.lapsedHolds().conflictingWith(call)) {
            // Do not release a cached lock yet: it may last have been used by another owner, which
            // needs time to stop.
            if (lapsedHold.cached() == null) {
                session.releaseUnawaited(lapsedHold);
            }
        }
        pipelineWithReleases(call);
    }

    /**
     * Sends the acquire without waiting for outstanding async releases, so that they can share a
     * log entry. If a release has to be resent, however, the cluster may apply the acquire before
     * it. Where such reordering would be harmful, the acquire either waits for the releases to
     * finish, or is first sent as an attempt that does not join the lock's queue.
     */
    private void pipelineWithReleases(AcquireCall call) {
        boolean releasesAnotherLock = false;
        for (Hold releasedHold : asyncReleases.holdsBeingReleasedBy(call.owner())) {
            if (!call.overlaps(releasedHold.owner(), releasedHold.names())) {
                releasesAnotherLock = true;
            } else if (!releasedHold.mode().equals(call.lock().mode())) {
                // If applied first, the acquire would count as an upgrade or a downgrade, and
                // bypass the queue.
                deferUntilReleasesFinish(call);
                return;
            }
        }
        // Until the release is applied, the cluster sees the owner as holding the other lock. If
        // the owner queued now, the cluster could detect a false deadlock and refuse another
        // client's acquire to resolve it.
        // An owner with a provisional hold must not queue either, but may take a free lock.
        boolean triesWithoutQueueing =
                !call.isTry() && (releasesAnotherLock || holds.provisional().has(call.owner()));
        call.follow(asyncReleases.latestSequence(), triesWithoutQueueing);
        send(call);
    }

    /** The cluster would miss a deadlock through a hold that it still takes for a wait. */
    private void send(AcquireCall call) {
        if (!call.isTry()
                && !call.triesFirst()
                && holds.provisional().deferForOwner(call.owner(), () -> sendDelayed(call))) {
            delayedCalls.add(call);
        } else {
            sender.submit(call);
        }
    }

    private void deferUntilReleasesFinish(AcquireCall call) {
        call.follow(/* release= */ 0, /* asTry= */ false);
        delayedCalls.add(call);
        asyncReleases.afterOutstanding(call, () -> sendDelayed(call));
    }

    private void sendDelayed(AcquireCall call) {
        if (delayedCalls.remove(call)) {
            send(call);
        }
    }

    /** Fails any pending upgrade of a hold that was lost or released. */
    void holdEnded(Hold hold) {
        AcquireCall upgrade = upgrades.onHoldEnded(hold);
        if (upgrade != null
                && !upgrade.promise().isSettled()
                && session.endReason() != LossReason.CLIENT_CLOSED
                && failIfReadHoldEnded(upgrade)) {
            session.giveUp(upgrade);
        }
    }

    /** Returns whether the call is an upgrade whose read hold has ended, and fails it if so. */
    private static boolean failIfReadHoldEnded(AcquireCall call) {
        Hold read = call.readHold();
        if (read == null || read.isHeld()) {
            return false;
        }
        LossReason reason = read.endReason();
        call.fail(() -> read.lostException(reason));
        return true;
    }

    /** Cancels an acquire whose caller has given up, and releases anything that it is granted. */
    void giveUp(AcquireCall call) {
        if (!call.wasSent()) {
            sender.withdraw(call);
            delayedCalls.remove(call);
            asyncReleases.giveUp(call);
            holds.cache().giveUp(call);
        } else {
            CancelCall cancel = call.startCancel();
            if (cancel != null) {
                cancel.join(session);
                sender.submitUrgent(cancel);
                holds.provisional().settle(call.number());
            }
        }
    }

    /** Whether any acquire is queued in the cluster. */
    boolean hasQueuedAcquires() {
        return !queue.isEmpty();
    }

    /**
     * Returns the request numbers whose status the next keep-alive polls, in case a grant was lost
     * in transit.
     */
    List<Long> nextNumbersToPoll() {
        int limit = session.limits().waitsPerKeepAlive();
        List<Long> numbers = new ArrayList<>(queue.keySet().stream().limit(limit).toList());
        if (queue.size() > limit) {
            // Successive polls rotate through the queue.
            numbers.forEach(number -> queue.put(number, queue.remove(number)));
        }
        holds.provisional().numbers().stream().limit(limit - numbers.size()).forEach(numbers::add);
        numbers.addAll(holds.lapsedHolds().numbers(limit - numbers.size()));
        return numbers;
    }

    /** Returns all the numbers that {@link #nextNumbersToPoll} cycles through. */
    List<Long> allNumbersToPoll() {
        List<Long> numbers = new ArrayList<>(queue.keySet());
        numbers.addAll(holds.provisional().numbers());
        numbers.addAll(holds.lapsedHolds().numbers(Integer.MAX_VALUE));
        return numbers;
    }

    /** Returns the acquires that are waiting for a lock or for the cluster. */
    List<AcquireCall> waitingCalls() {
        // List locally queued calls before the proxy acquires that represent them in the cluster
        // (see LocalQueues), because a proxy ends when the last of its calls gives up.
        List<AcquireCall> calls = holds.cache().queues().waitingCalls();
        calls.addAll(sender.acquires());
        calls.addAll(queue.values());
        calls.addAll(delayedCalls);
        calls.addAll(holds.cache().waitingCalls());
        return calls;
    }

    /** Handles the response that the acquire was queued. */
    void queued(AcquireCall call, Response.Queued answer) {
        call.stage(AcquireCall.Stage.QUEUED);
        queue.put(call.number(), call);
        sender.settle(call);
        IntConsumer onProgress = call.options().onProgress;
        if (onProgress != null) {
            callbacks.run(() -> onProgress.accept(answer.position()));
        }
        call.queued();
        holds.cache().queues().queued(call);
    }

    /**
     * Handles a grant that is not committed yet. If it is passed over, the committed one follows.
     */
    void grantedEarly(AcquireCall call, long token) {
        if (call.isMarked() && !call.promise().isSettled() && !sender.isAtDeposedLeader()) {
            holds.provisional().add(call.number(), call.owner());
            granted(call, new Response.Grant(call.number(), token, 0));
        }
    }

    /**
     * Handles a grant. The same grant may arrive repeatedly: in the acquire's response, in a
     * message pushed by the leader, or in a keep-alive response.
     */
    void granted(AcquireCall call, Response.Grant grant) {
        call.stage(AcquireCall.Stage.HELD);
        stopTracking(call);
        if (failIfReadHoldEnded(call)) {
            giveUp(call);
            return;
        }
        Hold clusterHold = holds.create(call, grant);
        LossReason reason = clusterHold.lossReason();
        if (reason != null) {
            settleAsLost(call, reason);
            giveUp(call);
            return;
        }
        Hold hold = holds.add(call, clusterHold, grant);
        AcquireCall.EarlyRecall earlyRecall = call.earlyRecall();
        if (earlyRecall != null) {
            holds.recalled(earlyRecall.recall(), earlyRecall.sinceNanos());
        }
        if (call.complete(Optional.of(hold))) {
            upgrades.trackReadHold(call, hold);
            // A use of a cached lock has no time limit, and may already have ended while the lock
            // stays cached.
            if (hold.cached() == null) {
                hold.startTimer();
            }
        } else {
            // The caller gave up first; its cancel frees the lock.
            Hold _ = holds.remove(call.number());
            giveUp(call);
        }
    }

    void refused(AcquireCall call, Response.Refused refused) {
        ErrorCode code = refused.code();
        boolean wasSentWithoutQueueing = call.triesFirst();
        if (wasSentWithoutQueueing
                || (OVERTAKING_REFUSALS.contains(code) && mayHaveOvertakenRelease(call))) {
            if (prepareResubmission(call)) {
                deferUntilReleasesFinish(call);
            }
            return;
        }
        if (code == ErrorCode.ALREADY_HELD) {
            holds.lapsedHolds().conflictingWith(call).forEach(session::releaseUnawaited);
        }
        if (mayBeCausedByAbandonedClaim(call, code)) {
            resubmit(call);
            return;
        }
        if (call.isMarked() && (code == ErrorCode.DENIED || code == ErrorCode.DEADLOCK)) {
            // The cluster can refuse a wait with a ticket, but only its client can end it.
            giveUp(call);
        }
        markEnded(call);
        Hold read = call.readHold();
        if (code == ErrorCode.NOT_HOLDER && read != null) {
            session.holdEnded(read.number(), read.endReason());
        }
        if (failIfReadHoldEnded(call)) {
            return;
        }
        if (code == ErrorCode.NOT_AVAILABLE || (code == ErrorCode.NOT_HOLDER && call.isTakeUp())) {
            call.complete(Optional.empty());
        } else {
            call.fail(() -> Errors.refusal(call.lock(), refused));
        }
    }

    /**
     * Whether the acquire may have been applied before an earlier async release. Responses arrive
     * in log order, but a resent request gets its original outcome, which may predate a release
     * that has since been confirmed.
     */
    private boolean mayHaveOvertakenRelease(AcquireCall call) {
        return asyncReleases.isOutstanding(call.precedingRelease())
                || (call.precedingRelease() != 0 && !call.wasSentOnce());
    }

    /** Whether the refusal may be due to an acquire or a hold that this client has given up. */
    private boolean mayBeCausedByAbandonedClaim(AcquireCall call, ErrorCode code) {
        if (code == ErrorCode.ALREADY_HELD) {
            return !holds.isHeldAlready(call)
                    && (hasPendingCancelOrRelease(call) || mayResubmit(call));
        }
        if (code == ErrorCode.NOT_HOLDER && call.isTakeUp()) {
            return sender.cancelling()
                    .anyMatch(other -> other.isTakeUp() && other.name().equals(call.name()));
        }
        if (code == ErrorCode.NOT_HOLDER) {
            // The cluster treated the acquire as the upgrade of a read hold that had already ended
            // in the client.
            return call.readHold() == null && mayResubmit(call);
        }
        return code == ErrorCode.UPGRADE_NOT_ALLOWED && hasPendingCancelOrRelease(call);
    }

    /** Whether a cancel or a release by the same owner, of one of the same locks, is under way. */
    private boolean hasPendingCancelOrRelease(AcquireCall call) {
        return sender.cancelling()
                        .anyMatch(other -> call.overlaps(other.owner(), other.lock().names()))
                || sender.releasing().anyMatch(hold -> call.overlaps(hold.owner(), hold.names()));
    }

    /** Counts a resubmission, and returns whether it is within the limit. */
    private static boolean mayResubmit(AcquireCall call) {
        return call.countResubmission() < MAX_RESUBMISSIONS;
    }

    /**
     * Sends the acquire again under a new number. A pause first gives the cluster time to apply the
     * cancel or release of the owner's previous acquire.
     */
    private void resubmit(AcquireCall call) {
        if (prepareResubmission(call)) {
            delayedCalls.add(call);
            Loop.Timer _ = loop.schedule(() -> sendDelayed(call), sender.retryPauseNanos(call));
        }
    }

    /**
     * Ends the acquire under its current number, and prepares it for resubmission. Returns false if
     * the call is already settled.
     */
    private boolean prepareResubmission(AcquireCall call) {
        markEnded(call);
        if (call.promise().isSettled()) {
            return false;
        }
        call.stage(AcquireCall.Stage.REQUESTED);
        call.join(session);
        return true;
    }

    /** Settles a call whose hold ended before the caller received it. */
    private static void settleAsLost(AcquireCall call, LossReason reason) {
        if (call.isTry()) {
            call.complete(Optional.empty());
        } else {
            call.fail(() -> Errors.lockLost(call.name().value(), reason));
        }
    }

    /** Marks the acquire as ended: it is neither queued nor granted, and never will be. */
    void markEnded(AcquireCall call) {
        call.stage(AcquireCall.Stage.ENDED);
        stopTracking(call);
    }

    private void stopTracking(AcquireCall call) {
        queue.remove(call.number());
        sender.settle(call);
    }

    /** Returns the acquire with this number if it is queued or in flight, or null. */
    @Nullable AcquireCall find(long number) {
        AcquireCall call = queue.get(number);
        return call == null && sender.find(number) instanceof AcquireCall callInFlight
                ? callInFlight
                : call;
    }

    /** Ends a queued acquire that the cluster no longer has as a waiter or a holder. */
    void endQueued(long number, LossReason reason) {
        AcquireCall call = queue.get(number);
        if (call != null) {
            markEnded(call);
            settleAsLost(call, reason);
        }
    }

    /**
     * Handles a queued acquire that a keep-alive response reports as gone. The leader's message
     * with the reason was lost, so the reason has to be inferred.
     */
    void onReportedGone(long number) {
        AcquireCall call = queue.get(number);
        if (call == null) {
            return;
        }
        // An acquire without a time limit is assumed to have been refused. One with a limit may
        // have been granted and then expired, so resubmitting it could grant one call twice.
        boolean isPresumedRefused = call.lock().maxHoldMillis() == 0;
        if (call.lock().mode().kind() == LockMode.Kind.LATCH) {
            // Asking again would wait for a new latch of the same name.
            markEnded(call);
            call.fail(() -> Errors.latchEnded(call.name()));
        } else if (isPresumedRefused && mayResubmit(call)) {
            // If the reason for the refusal still applies, the cluster will report it again.
            resubmit(call);
        } else {
            endQueued(number, LossReason.NO_LONGER_HELD);
        }
    }

    /**
     * Fails all queued acquires at the end of the session.
     *
     * @return the acquires that were never sent
     */
    List<AcquireCall> end(Supplier<? extends RuntimeException> failure) {
        queue.values().forEach(call -> call.fail(failure));
        List<AcquireCall> unsent = sender.takeUnsentAcquires();
        unsent.addAll(delayedCalls);
        delayedCalls.clear();
        return unsent;
    }
}
