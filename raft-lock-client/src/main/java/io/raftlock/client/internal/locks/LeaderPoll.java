package io.raftlock.client.internal.locks;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LeaderElection;
import io.raftlock.client.LockInfo;
import io.raftlock.client.SessionState;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.calls.AcquireRouter;
import io.raftlock.client.internal.request.DescribeCalls;
import io.raftlock.protocol.LockName;

import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Polls the cluster for the leader of an election, and calls an observer after each change. Owned
 * by the loop; any thread may close it.
 */
final class LeaderPoll implements LeaderElection.Observation {
    private static final ClientLog LOG = new ClientLog(LeaderPoll.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LockName name;
    private final Consumer<? super Optional<LockInfo>> observer;
    private final SupervisedLoop loop;
    private final AcquireRouter router;
    private final Callbacks callbacks;
    private volatile boolean isClosed;

    private boolean hasReported;

    /** The token of the leader that the observer was last called with. */
    private Optional<FencingToken> reportedToken = Optional.empty();

    LeaderPoll(
            LockName name,
            Consumer<? super Optional<LockInfo>> observer,
            SupervisedLoop loop,
            AcquireRouter router,
            Callbacks callbacks) {
        this.name = name;
        this.observer = observer;
        this.loop = loop;
        this.router = router;
        this.callbacks = callbacks;
    }

    /**
     * Schedules the next poll. Thread-safe.
     *
     * @throws RejectedExecutionException if the client is closed
     */
    void schedulePoll(long delayNanos) {
        DescribeCalls.DescribeCall<LockInfo> call =
                DescribeCalls.holder(name, CallPromise.withCallback(this::onResult));
        // Register the call before the delay starts. If the client restarts, the timer is lost,
        // but the registered call fails, and its failure handler schedules the next poll.
        call.begin(loop, () -> loop.schedule(() -> poll(call), delayNanos));
    }

    private void poll(DescribeCalls.DescribeCall<LockInfo> call) {
        if (isClosed || router.keeper().state() == SessionState.CLOSED) {
            boolean _ = call.promise().giveUp();
        } else {
            router.keeper().describe(call);
        }
    }

    /** Receives the result of one poll. */
    private void onResult(CallPromise<Optional<LockInfo>> promise) {
        try {
            reportIfChanged(promise.get());
        } catch (RuntimeException failure) {
            LOG.debug("could not ask for the leader of \"{}\"", name, failure);
            scheduleNextPoll();
        }
    }

    private void reportIfChanged(Optional<LockInfo> leader) {
        Optional<FencingToken> token = leader.map(LockInfo::token);
        if (isClosed || (hasReported && token.equals(reportedToken))) {
            scheduleNextPoll();
            return;
        }
        hasReported = true;
        reportedToken = token;
        callbacks.runEvent(
                () -> {
                    try {
                        observer.accept(leader);
                    } finally {
                        // Scheduled afterwards, so that calls to the observer never overlap.
                        scheduleNextPoll();
                    }
                });
    }

    private void scheduleNextPoll() {
        try {
            schedulePoll(PERIOD_NANOS);
        } catch (RejectedExecutionException closed) {
            LOG.debug("the client is closed; no longer observing \"{}\"", name);
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }

    @Override
    public String toString() {
        return "Observation[%s%s]".formatted(name, isClosed ? ", closed" : "");
    }
}
