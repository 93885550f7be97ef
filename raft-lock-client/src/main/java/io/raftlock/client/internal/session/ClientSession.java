package io.raftlock.client.internal.session;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.CallPromise;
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

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * One session of a client: its requests, waiting acquires and holds. An instance exists before the
 * cluster has opened the session, and is not reused after the session ends. Owned by the loop; any
 * thread may read its lease.
 *
 * <p>The session is the {@link Lender}, or source, of its holds: they can be trusted only while its
 * lease is valid.
 */
public final class ClientSession implements Lender, NumberedRequest.Session {
    private final Loop loop;

    /**
     * The generation of the event loop in which this session was created. A generation lasts until
     * the client suffers an internal failure, which also ends the session.
     */
    private final SupervisedLoop.Generation generation;

    private final InternalLimits limits;
    private final LeaderLink link;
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
     * What a session leaves behind: acquires that were never sent, releases without an answer,
     * holds under which work may still be running, and the highest request number that it used.
     */
    record Leftovers(
            List<AcquireCall> unsent,
            List<ReleaseCall> releases,
            List<Hold> holds,
            long lastNumber) {}

    /** Receives the session's events; implemented by {@link SessionKeeper}. */
    interface Keeper {
        /**
         * Called when the cluster has confirmed that the session is alive. The lease has been
         * renewed, unless it had already expired.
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
     * Creates a session that the cluster has not opened yet.
     *
     * @param lastUsedNumber the highest request number already used. Numbers are not reused,
     *     because late messages may refer to requests of the previous session
     */
    ClientSession(
            ClientContext context,
            LeaderLink link,
            long lastUsedNumber,
            AsyncReleases asyncReleases,
            Keeper keeper) {
        RandomGenerator secrets = context.platform().secrets();
        this.loop = context.loop();
        this.generation = context.loop().generation();
        this.limits = context.platform().limits();
        this.link = link;
        this.sender = new RequestSender(loop, link, context.platform().random(), lastUsedNumber);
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

    /**
     * Returns the id, or empty until the cluster has opened the session. May be called from any
     * thread.
     */
    public Optional<SessionId> id() {
        return Optional.ofNullable(openState).map(OpenState::id);
    }

    @Override
    public boolean isLeaseLive(long nowNanos) {
        OpenState current = openState;
        return current != null && !generation.hasFailed() && current.lease.isLive(nowNanos);
    }

    @Override
    public long leaseLeftNanos(long nowNanos) {
        OpenState current = openState;
        return current == null || generation.hasFailed() ? 0 : current.lease.leftNanos(nowNanos);
    }

    /**
     * Returns why the lease ended. If the session has ended, this is the session's end reason:
     * {@link #end} expires the lease before it ends the holds, and a hold must report the same
     * reason throughout.
     */
    @Override
    public LossReason leaseEnd() {
        return Objects.requireNonNullElse(endReason(), LossReason.LEASE_RAN_OUT);
    }

    /** Returns why the session ended, or null. May be called from any thread. */
    @Nullable LossReason endReason() {
        LossReason reason = endReason;
        return reason == null && generation.hasFailed() ? LossReason.SESSION_EXPIRED : reason;
    }

    /**
     * Returns how the cluster explained the end of the session, if the session ended for the given
     * reason, and otherwise an empty string. May be called from any thread.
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

    /**
     * Starts sending requests, now that a connection is attached to the session.
     *
     * @param caughtUp see {@link RequestSender#attached}
     */
    void attached(Runnable caughtUp) {
        id().ifPresent(id -> sender.attached(id, caughtUp));
    }

    /** See {@link RequestSender#isCaughtUp}. */
    boolean isCaughtUp() {
        return sender.isCaughtUp();
    }

    /** Stops sending requests, because the connection is lost. */
    void detached() {
        sender.detached();
    }

    @Override
    public boolean hasLeader() {
        return link.hasLeader();
    }

    @Override
    public boolean isClusterUnavailable() {
        return link.isClusterUnavailable();
    }

    @Override
    public boolean isBehindRelease(AcquireCall call) {
        return asyncReleases.isOutstanding(call.precedingRelease(), call.lock().names());
    }

    /** Binds a call that waits in {@link LocalQueues} to this session, without sending it. */
    void joinLocally(AcquireCall call) {
        call.join(this);
        // Order the acquire after the asynchronous releases that are still outstanding.
        call.follow(asyncReleases.latestSequence(), /* asTry= */ false);
    }

    boolean isAttached() {
        return sender.isAttached();
    }

    /** Returns the session's lock cache. May be called from any thread. */
    public LockCache cache() {
        return holds.cache();
    }

    public void acquire(AcquireCall call) {
        acquires.submit(call);
    }

    public void release(ReleaseCall call) {
        LossReason reason = endReason();
        if (reason != null) {
            call.lost(reason);
            return;
        }
        if (call.isDetach() && holds.provisional().deferDetach(call.hold(), () -> release(call))) {
            return;
        }
        if (holds.remove(call.hold().number()) == null && call.isDetach()) {
            // The hold has just ended, so a release may be under way, which a detach must not undo.
            call.lost(LossReason.NO_LONGER_HELD);
            releaseUnawaited(call.hold());
            return;
        }
        call.hold().cancelTimer();
        acquires.holdEnded(call.hold());
        call.join(this);
        if (call.isAsync()) {
            sender.submitAsync(call);
        } else {
            sender.submitUrgent(call);
        }
        holds.provisional().settle(call.hold().number());
    }

    /** Releases a hold that the client itself gives up, and ignores the outcome. */
    void releaseUnawaited(Hold hold) {
        release(new ReleaseCall(hold, CallPromise.withCallback(_ -> {}), null));
    }

    public void extend(ExtendCall call) {
        LossReason reason = endReason();
        if (reason != null) {
            call.lost(reason);
            return;
        }
        Hold hold = call.hold();
        if (holds.provisional().defer(hold, () -> extend(call))) {
            return;
        }
        if (hold.cached() != null && holds.evictAndGet(hold.number()) != hold) {
            // This hold on the cached lock has ended. If the request were sent, the cluster would
            // apply the new deadline to the lock's next holder in this client.
            call.lost(hold.endReason());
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
        if (endReason() == null) {
            acquires.giveUp(call);
        }
    }

    SessionAcquires acquires() {
        return acquires;
    }

    /** Returns the request numbers under which the uncached holds were acquired. */
    List<Long> heldNumbers() {
        return holds.numbers();
    }

    /** Returns the acquires that are waiting for a lock or for the cluster. */
    public List<AcquireCall> waitingCalls() {
        return acquires.waitingCalls();
    }

    /** Cancels and fails all pending <i>take-ups</i>: acquires that take over a detached hold. */
    public void cancelTakeUps() {
        for (AcquireCall call : acquires.waitingCalls()) {
            if (call.isTakeUp()) {
                call.fail(Errors::closed);
                giveUp(call);
            }
        }
    }

    /** Returns the holds that are not cached. */
    public Collection<Hold> holds() {
        return holds.uncached();
    }

    /**
     * Whether a release, a detach, a command or the cancel of a {@linkplain #cancelTakeUps take-up}
     * has no response yet.
     */
    public boolean isSettling() {
        return sender.isSettling()
                || holds.provisional().hasDeferredDetach()
                || sender.cancelling().anyMatch(AcquireCall::isTakeUp);
    }

    @Override
    public void answered(NumberedRequest request, Response response, long sentNanos) {
        answers.answered(request, response, sentNanos);
    }

    /**
     * Renews the lease, counting from when the acknowledged request was sent. This is safe because
     * the session was still alive at a later time, when that request reached the cluster.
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

    /** Warns about holds that the application can no longer release. */
    void warnOfAbandoned() {
        holds.warnOfAbandoned();
    }

    /** Handles a hold that has reached its deadline by this client's clock. */
    @Override
    public void holdEnded(Hold hold, LossReason reason) {
        holds.lapse(hold, reason);
        if (reason == LossReason.FORCED) {
            holds.onRevocationGraceEnded(hold);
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
            acquires.endQueued(number, reason);
        }
        holds.provisional().settle(number);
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
        // Stop the sender, so that no scheduled retry is sent on a later connection.
        sender.detached();
        List<AcquireCall> queuedLocally = cache().queues().end();
        cache().evictAll();
        // End the holds before the acquires, so that an upgrade reports the loss of its read hold.
        List<Hold> lostHolds = holds.loseAll(reason);
        List<NumberedRequest> pendingRequests = sender.unanswered();
        pendingRequests.addAll(sender.takeUnsentUrgent());
        List<AcquireCall> unsent = acquires.end(failure);
        holds.provisional().settleAll();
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
                lostHolds,
                sender.lastNumber());
    }

    /**
     * Ends the session after a failure of the client. Tolerates inconsistent state, and sends
     * nothing.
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
