package io.raftlock.client.internal.calls;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.ExtendCall;
import io.raftlock.client.internal.request.NumberedRequest;
import io.raftlock.client.internal.request.ReleaseCall;
import io.raftlock.client.internal.request.RoundTrip;
import io.raftlock.client.internal.session.ClientSession;
import io.raftlock.client.internal.session.SessionKeeper;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Routes each acquire to the cache, the session or {@link LocalHolds}, or fails it because of an
 * outage or because the client is closing. Owned by the loop.
 */
public final class AcquireRouter implements SessionKeeper.Owner {
    private final Loop loop;
    private final Outage outage;
    private final RoundTrip roundTrip;
    private final LocalHolds localHolds;
    private volatile SessionKeeper keeper;

    /**
     * The number of unfinished tasks passed to {@link #delayCloseUntil}. Those tasks may still need
     * to acquire detached locks. Accessed from any thread.
     */
    private final AtomicInteger unfinishedWork = new AtomicInteger();

    private Stage stage = Stage.OPEN;

    private enum Stage {
        OPEN,
        /**
         * Only take-ups (acquires that take over a detached hold) are served, and only while a task
         * delays closing.
         */
        DRAINING,
        /** No acquire is served. */
        CLOSING
    }

    public AcquireRouter(ClientContext context) {
        loop = context.loop();
        roundTrip = new RoundTrip(loop);
        outage = new Outage(loop, context.endpoints(), context.settings().requestTimeout());
        localHolds = new LocalHolds(loop, context.callbacks(), this::submit);
        keeper = new SessionKeeper(context, this);
    }

    /** Discards all calls and the session after an internal failure. */
    public void restart() {
        localHolds.restart();
        outage.end();
        keeper = keeper.restart();
    }

    /** Returns the current session keeper, which {@link #restart} replaces. Any thread. */
    public SessionKeeper keeper() {
        return keeper;
    }

    RoundTrip roundTrip() {
        return roundTrip;
    }

    @Override
    public void disconnectedUntilNextCall() {
        roundTrip.reset();
    }

    /** Returns a hold from the cache, or null if the cache cannot serve the call. Any thread. */
    @Nullable Hold takeCached(AcquireCall call) {
        ClientSession currentSession = keeper.session();
        return currentSession == null ? null : currentSession.cache().take(call);
    }

    void acquire(AcquireCall call) {
        if (!admits(call)) {
            call.fail(Errors::closed);
        } else if (!call.promise().isSettled()) {
            call.startTimer(loop, () -> giveUp(call));
            submit(call);
        }
    }

    private boolean admits(AcquireCall call) {
        return switch (stage) {
            case OPEN -> true;
            case DRAINING -> call.isTakeUp() && unfinishedWork.get() > 0;
            case CLOSING -> false;
        };
    }

    private void submit(AcquireCall call) {
        if (call.promise().isSettled() || localHolds.waitIfHeld(call)) {
            return;
        }
        // Starts a session even if this call is refused, so that the next call may succeed.
        ClientSession currentSession = keeper.liveSession();
        if ((outage.allowsWaiting(call) && currentSession.cache().queueLocally(call))
                || currentSession.cache().serve(call)) {
            return;
        }
        if (outage.requiresLocalHold(call)) {
            grantLocallyOrFail(currentSession, call);
        } else if (!outage.refuseIfRequired(call)) {
            currentSession.acquire(call);
        }
    }

    /**
     * Grants the lock locally, unless another owner in this client holds it, is waiting for it, or
     * has lost it without noticing. In those cases the call fails.
     */
    private void grantLocallyOrFail(ClientSession currentSession, AcquireCall call) {
        if (currentSession.isUsing(call.name()) || localHolds.isReliedOn(call.name())) {
            boolean _ = outage.fail(call);
        } else {
            localHolds.grant(call);
        }
    }

    /** Cancels an acquire whose caller is no longer waiting for it. */
    void giveUp(AcquireCall call) {
        call.cancelTimer();
        localHolds.giveUp(call);
        NumberedRequest.Session session = call.session();
        if (session != null) {
            session.giveUp(call);
        }
    }

    /**
     * Releases a hold through the source that granted it (its <i>lender</i>), which is either a
     * session or {@link LocalHolds}.
     */
    void release(ReleaseCall call) {
        if (call.hold().lender() instanceof ClientSession session) {
            session.release(call);
        } else {
            localHolds.release(call);
        }
    }

    void extend(ExtendCall call) {
        if (call.hold().lender() instanceof ClientSession session) {
            session.extend(call);
        } else {
            localHolds.extend(call);
        }
    }

    // -- outages

    /** Called when the client needs a leader and has none. */
    @Override
    public void unserved() {
        outage.begin(this::onOutageDeclared);
    }

    /** Called when the client has a leader again, or no longer needs one. */
    @Override
    public void served() {
        outage.end();
    }

    @Override
    public void holdLost(Hold hold) {
        localHolds.rememberLostHold(hold);
    }

    @Override
    public void resubmit(AcquireCall call) {
        submit(call);
    }

    @Override
    public boolean needsSession() {
        return outage.hasRefused() && stage == Stage.OPEN;
    }

    /** Refuses or locally serves the calls whose policy is not to wait out an outage. */
    private void onOutageDeclared() {
        failWaiting(outage::refuseIfRequired);
        ClientSession currentSession = keeper.session();
        if (currentSession == null) {
            return;
        }
        List<AcquireCall> localCalls =
                currentSession.waitingCalls().stream().filter(outage::requiresLocalHold).toList();
        // The cluster may still grant an acquire that was sent, so it cannot be served locally.
        localCalls.stream().filter(AcquireCall::wasSent).forEach(outage::fail);
        localCalls.forEach(currentSession::giveUp);
        localCalls.stream().filter(call -> !call.wasSent()).forEach(this::submit);
    }

    /**
     * Offers each waiting call to {@code tryFail}, and cancels the calls that were failed.
     *
     * @param tryFail decides whether to fail a call, and returns true if it has failed the call
     */
    private void failWaiting(Predicate<AcquireCall> tryFail) {
        ClientSession currentSession = keeper.session();
        if (currentSession != null) {
            currentSession.waitingCalls().stream().filter(tryFail).forEach(this::giveUp);
        }
        localHolds.waitingCalls().stream().filter(tryFail).forEach(this::giveUp);
    }

    // -- closing

    /** Makes a graceful close wait for the given work. Any thread. */
    public void delayCloseUntil(CompletionStage<?> work) {
        unfinishedWork.incrementAndGet();
        work.whenComplete((result, failure) -> unfinishedWork.decrementAndGet());
    }

    /** Refuses new acquires and fails the waiting ones, except as {@link Stage#DRAINING} allows. */
    public void drain() {
        if (stage == Stage.OPEN) {
            stage = Stage.DRAINING;
        }
        failWaiting(call -> !admits(call) && call.fail(Errors::closed));
        ClientSession currentSession = keeper.session();
        if (currentSession != null) {
            currentSession.cache().evictAll();
        }
    }

    /**
     * Refuses all further acquires, and cancels those that are taking over a detached hold, so that
     * the hold stays detached when the session closes.
     */
    public void refuseTakeUps() {
        stage = Stage.CLOSING;
        ClientSession currentSession = keeper.session();
        if (currentSession != null) {
            currentSession.cancelTakeUps();
        }
    }

    /**
     * Whether nobody works under a lock. Requires {@link #drain}.
     *
     * @param isWorking tests the thread of a holder
     */
    public boolean isIdle(Predicate<Thread> isWorking) {
        return unfinishedWork.get() == 0 && holds().noneMatch(hold -> hold.isInUse(isWorking));
    }

    /**
     * Whether the cluster has answered all releases, detaches, commands and cancels of take-ups.
     */
    public boolean isSettled() {
        ClientSession currentSession = keeper.session();
        // A hold that was released is still listed if its release has not reached the loop yet.
        return holds().noneMatch(Hold::wasReleased)
                && keeper.asyncReleases().isEmpty()
                && (currentSession == null || !currentSession.isSettling());
    }

    private Stream<Hold> holds() {
        ClientSession currentSession = keeper.session();
        return Stream.concat(
                localHolds.holds().stream(),
                currentSession == null ? Stream.empty() : currentSession.holds().stream());
    }

    /**
     * Ends all holds and the session; see {@link SessionKeeper#close}.
     *
     * @param mustNotFree tests a hold that has just ended
     * @return the holds that passed this test
     */
    public List<Hold> close(Predicate<Hold> mustNotFree, Runnable onClosed) {
        stage = Stage.CLOSING;
        List<Hold> holds = holds().toList();
        localHolds.close();
        keeper.close(
                session ->
                        holds.stream()
                                .anyMatch(
                                        hold -> hold.lender() == session && mustNotFree.test(hold)),
                onClosed);
        return holds.stream().filter(mustNotFree).toList();
    }
}
