package io.raftlock.client.internal.session;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.Lender;
import io.raftlock.client.internal.link.LeaderLink;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.CommandCall;
import io.raftlock.client.internal.request.ExtendCall;
import io.raftlock.client.internal.request.NumberedRequest;
import io.raftlock.client.internal.request.ReleaseCall;
import io.raftlock.client.internal.request.RequestSender;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * One session of a client: its requests, waiting acquires and holds. Begins before the cluster has
 * opened it, and is replaced by another one when it ends. Owned by the loop; any thread may read
 * its lease.
 */
public final class ClientSession implements Lender, NumberedRequest.Session {
    private final Loop loop;
    private final SupervisedLoop.Generation generation;
    private final InternalLimits limits;
    private final RequestSender sender;
    private final Keeper keeper;
    private final SessionSecret secret;
    private final SessionHolds holds;
    private final SessionAcquires acquires;
    private final SessionAnswers answers;
    private final SessionUpdates updates;
    private final AsyncReleases asyncReleases;
    private volatile @Nullable OpenState openState;
    private volatile @Nullable LossReason endReason;

    /** The cluster's explanation of the session's end, or empty. Set before {@link #endReason}. */
    private volatile String explanation = "";

    private record OpenState(SessionId id, Lease lease) {}

    /**
     * What a session leaves behind: acquires that were never sent, releases without an answer, and
     * the highest request number that it used.
     */
    record Leftovers(List<AcquireCall> unsent, List<ReleaseCall> releases, long lastNumber) {}

    /** The owner of the session. */
    interface Keeper {
        /**
         * Called when the cluster has confirmed the session, which extends the lease unless it has
         * run out.
         */
        void confirmed(ClientSession session);

        /** Called when an acquire is queued in the cluster. */
        void queued(ClientSession session);

        /** Called when a hold is lost, which its owner may not have noticed yet. */
        void holdLost(Hold hold);

        /**
         * Called when the session has ended.
         *
         * @param explanation the cluster's human-readable explanation, or empty
         */
        void lost(ClientSession session, LossReason reason, String explanation);
    }

    /**
     * @param usedNumbers the highest request number already used. Numbers are not reused, because
     *     late messages may refer to requests of the previous session
     */
    ClientSession(
            ClientContext context,
            LeaderLink link,
            long usedNumbers,
            AsyncReleases asyncReleases,
            Keeper keeper) {
        RandomGenerator secrets = context.platform().secrets();
        this.loop = context.loop();
        this.generation = context.loop().generation();
        this.limits = context.platform().limits();
        this.sender = new RequestSender(loop, link, context.platform().random(), usedNumbers);
        this.secret = new SessionSecret(secrets.nextLong(), secrets.nextLong());
        this.keeper = keeper;
        this.asyncReleases = asyncReleases;
        this.holds = new SessionHolds(loop, context.callbacks(), this, sender);
        this.acquires =
                new SessionAcquires(this, loop, sender, holds, asyncReleases, context.callbacks());
        this.answers = new SessionAnswers(this, sender, holds, acquires, keeper);
        this.updates = new SessionUpdates(this, loop, holds, acquires, keeper);
    }

    InternalLimits limits() {
        return limits;
    }

    SessionSecret secret() {
        return secret;
    }

    /** Returns the id, or empty until the cluster has opened the session. Any thread. */
    public Optional<SessionId> id() {
        return Optional.ofNullable(openState).map(OpenState::id);
    }

    /** Any thread. */
    @Override
    public boolean isLeaseLive(long nowNanos) {
        OpenState current = openState;
        return current != null && !generation.hasFailed() && current.lease.isLive(nowNanos);
    }

    /** Any thread. */
    @Override
    public long leaseLeftNanos(long nowNanos) {
        OpenState current = openState;
        return current == null || generation.hasFailed() ? 0 : current.lease.leftNanos(nowNanos);
    }

    /**
     * Returns why the lease ended. An ending session expires its lease before its holds, and both
     * must report the same reason.
     */
    @Override
    public LossReason leaseEnd() {
        return Objects.requireNonNullElse(ended(), LossReason.LEASE_RAN_OUT);
    }

    /** Returns why the session ended, or null. Any thread. */
    @Nullable LossReason ended() {
        LossReason reason = endReason;
        return reason == null && generation.hasFailed() ? LossReason.SESSION_EXPIRED : reason;
    }

    /**
     * Returns how the cluster explained the end of the session, if the session ended for the given
     * reason, and otherwise an empty string. Any thread.
     */
    @Override
    public String explanation(LossReason reason) {
        if (reason == LossReason.SESSION_EXPIRED
                && generation.hasFailed()
                && explanation.isEmpty()) {
            return "an internal error of the client ended the session: " + generation.failure();
        }
        return reason == endReason ? explanation : "";
    }

    /**
     * Returns the time until the session becomes {@linkplain Lease#suspectInNanos suspect}, or 0 if
     * it is suspect now.
     */
    long suspectInNanos(long nowNanos) {
        OpenState current = openState;
        return current == null || generation.hasFailed()
                ? 0
                : current.lease.suspectInNanos(nowNanos);
    }

    /** Starts the lease once the cluster has opened the session on the current connection. */
    void opened(SessionId id, long ttlNanos, long sentNanos) {
        openState = new OpenState(id, new Lease(ttlNanos, sentNanos));
    }

    void attached() {
        id().ifPresent(sender::attached);
    }

    void detached() {
        sender.detached();
    }

    @Override
    public boolean hasLeader() {
        return sender.hasLeader();
    }

    @Override
    public boolean isBehindRelease(AcquireCall call) {
        return asyncReleases.isOutstanding(call.precedingRelease(), call.lock().names());
    }

    /** Adds a call that waits in this client, and is not sent. */
    void joinLocally(AcquireCall call) {
        call.join(this);
        call.follow(asyncReleases.latest(), false);
    }

    boolean isAttached() {
        return sender.isAttached();
    }

    /** Returns the session's lock cache. Any thread. */
    public LockCache cache() {
        return holds.cache();
    }

    public void acquire(AcquireCall call) {
        acquires.submit(call);
    }

    public void release(ReleaseCall call) {
        LossReason reason = ended();
        if (reason != null) {
            call.lost(reason);
            return;
        }
        Hold unused = holds.remove(call.hold().number());
        call.hold().cancelTimer();
        acquires.holdEnded(call.hold());
        call.join(this);
        if (call.isAsync()) {
            sender.submitAsync(call);
        } else {
            sender.submitUrgent(call);
        }
    }

    public void extend(ExtendCall call) {
        LossReason reason = ended();
        if (reason != null) {
            call.lost(reason);
            return;
        }
        Hold hold = call.hold();
        if (hold.cached() != null && holds.evictAndGet(hold.number()) != hold) {
            // The cluster would apply the new deadline to the next use of the cached lock.
            call.lost(Objects.requireNonNullElse(hold.lossReason(), LossReason.NO_LONGER_HELD));
            return;
        }
        call.begin(loop.nanoTime());
        call.join(this);
        sender.submitUrgent(call);
    }

    void command(CommandCall call) {
        call.join(this);
        sender.submitUrgent(call);
    }

    @Override
    public boolean withdraw(CommandCall call) {
        return !call.wasSent() && sender.withdrawUrgent(call);
    }

    @Override
    public void giveUp(AcquireCall call) {
        if (ended() == null) {
            acquires.giveUp(call);
        }
    }

    /** Whether a call waits for a lock. */
    boolean isInQueue() {
        return acquires.isInQueue();
    }

    /** Returns the acquires that the next keep-alive asks about. */
    List<Long> nextPending() {
        return acquires.nextPending();
    }

    /** Returns the numbers of all acquires that wait in the cluster, and of {@link LapsedHolds}. */
    List<Long> allPending() {
        return acquires.allPending();
    }

    /** Returns the numbers of the holds that are not cached. */
    List<Long> heldNumbers() {
        return holds.numbers();
    }

    /** Returns the acquires that are waiting for a lock or for the cluster. */
    public List<AcquireCall> waitingCalls() {
        return acquires.waiting();
    }

    /**
     * Cancels the {@linkplain AcquireCall#isTakeUp take-ups} whose callers have not received their
     * grants, and fails those callers.
     */
    public void cancelTakeUps() {
        for (AcquireCall call : acquires.waiting()) {
            if (call.isTakeUp()) {
                call.fail(Errors::closed);
                giveUp(call);
            }
        }
    }

    /** Whether a detach, or the cancel of a take-up, waits for its answer. */
    public boolean isReserving() {
        return sender.isDetaching() || sender.cancelling().anyMatch(AcquireCall::isTakeUp);
    }

    /**
     * Whether nothing is held and no release, detach, command or cancelled take-up waits for its
     * answer.
     */
    public boolean isIdle() {
        return holds.isEmpty() && !sender.isSettling() && !isReserving();
    }

    @Override
    public void answered(NumberedRequest request, Response response, long sentNanos) {
        answers.answered(request, response, sentNanos);
    }

    /**
     * Extends the lease from the send time of a confirmed frame. This is safe because the session
     * was still alive when the frame arrived.
     */
    void confirm(long sentNanos) {
        OpenState current = openState;
        if (current != null) {
            current.lease.confirm(loop.nanoTime(), sentNanos);
            keeper.confirmed(this);
        }
    }

    SessionUpdates updates() {
        return updates;
    }

    void warnOfAbandoned() {
        holds.warnOfAbandoned();
    }

    @Override
    public void holdEnded(Hold hold, LossReason reason) {
        holds.lapse(hold, reason);
        if (reason == LossReason.FORCED) {
            holds.graceEnded(hold);
        }
    }

    /** Whether an owner in this client holds the lock, or is waiting for it. */
    public boolean isUsing(LockName name) {
        return holds.holdsLock(name)
                || waitingCalls().stream().anyMatch(call -> call.lock().names().contains(name));
    }

    /** Reports a lost hold to the keeper, and fails any upgrade that depends on it. */
    void holdLost(Hold hold) {
        keeper.holdLost(hold);
        acquires.holdEnded(hold);
    }

    /** Handles a hold that the cluster ended without a release by its owner. */
    void holdEnded(long number, LossReason reason) {
        Hold hold = holds.remove(number);
        if (hold != null) {
            holds.lose(hold, reason);
        } else if (endReason == null) {
            acquires.gone(number, reason);
        }
    }

    /**
     * Ends the session: its holds are lost and its waiting calls fail. Acquires that were never
     * sent are left for the next session.
     */
    Leftovers end(
            LossReason reason,
            String clusterExplanation,
            Supplier<? extends RuntimeException> failure) {
        explanation = clusterExplanation;
        endReason = reason;
        OpenState current = openState;
        if (current != null) {
            current.lease.expire();
        }
        // Otherwise a delayed retry would be sent on a later connection.
        sender.detached();
        List<AcquireCall> queuedLocally = cache().queues().end();
        cache().evictAll();
        // First, so that an upgrade fails with the loss of its read hold.
        holds.loseAll(reason);
        List<NumberedRequest> pendingRequests = sender.unanswered();
        pendingRequests.addAll(sender.takeUnsentUrgent());
        List<AcquireCall> unsent = acquires.end(failure);
        pendingRequests.forEach(request -> fail(request, reason, clusterExplanation, failure));
        for (AcquireCall call : queuedLocally) {
            if (call.isQueued()) {
                call.fail(failure);
            } else {
                unsent.add(call);
            }
        }

        return new Leftovers(
                unsent,
                pendingRequests.stream()
                        .filter(ReleaseCall.class::isInstance)
                        .map(ReleaseCall.class::cast)
                        .toList(),
                sender.lastNumber());
    }

    /**
     * Ends the session after a failure of the client. Relies on no invariant, and sends nothing.
     *
     * @return the highest request number that it used
     */
    long abandon() {
        endReason = leaseEnd();
        sender.detached();
        holds.abandon(leaseEnd(), keeper::holdLost);
        return sender.lastNumber();
    }

    private void fail(
            NumberedRequest request,
            LossReason reason,
            String clusterExplanation,
            Supplier<? extends RuntimeException> failure) {
        if (request instanceof AcquireCall call) {
            call.fail(failure);
        } else if (request instanceof ExtendCall extend) {
            extend.lost(reason);
        } else if (request instanceof CommandCall command) {
            if (openState == null && reason == LossReason.SESSION_EXPIRED) {
                // The cluster has refused to open the session.
                command.promise().fail(failure);
            } else {
                command.lost(reason, clusterExplanation);
            }
        }
    }

    /** Returns the session id for log messages. */
    @Override
    public String toString() {
        return id().map(SessionId::toString).orElse("(not open yet)");
    }
}
