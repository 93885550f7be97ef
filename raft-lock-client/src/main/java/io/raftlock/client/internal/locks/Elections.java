package io.raftlock.client.internal.locks;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.Candidate;
import io.raftlock.client.LeaderElection;
import io.raftlock.client.LockInfo;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.calls.AcquireRouter;
import io.raftlock.protocol.LockName;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A client's leader election candidates and observers. For use by any thread. */
public final class Elections {
    private final SupervisedLoop loop;
    private final AcquireRouter router;
    private final ClientContext context;
    private final Set<Campaign> campaigns = new LinkedHashSet<>();
    private boolean isClosed;

    public Elections(ClientContext context, AcquireRouter router) {
        this.loop = context.loop();
        this.router = router;
        this.context = context;
    }

    RandomGenerator random() {
        return context.platform().random();
    }

    /** Starts a candidate's thread. */
    synchronized Candidate campaign(ClusterLock lock, AcquireOptions options, Role role) {
        if (isClosed) {
            throw Errors.closed();
        }
        Campaign campaign = new Campaign(lock, options, role, context);
        loop.startThread(
                context.platform().threadName() + "-election",
                () -> {
                    try {
                        campaign.run();
                    } finally {
                        remove(campaign);
                    }
                });
        campaigns.add(campaign);
        return campaign;
    }

    private synchronized void remove(Campaign campaign) {
        campaigns.remove(campaign);
    }

    LeaderElection.Observation observe(
            LockName name, Consumer<? super Optional<LockInfo>> observer) {
        LeaderPoll poll = new LeaderPoll(name, observer, loop, router, context.callbacks());
        try {
            poll.schedulePoll(0);
        } catch (RejectedExecutionException closed) {
            throw Errors.closed();
        }
        return poll;
    }

    /**
     * Makes all candidates resign, and refuses new ones. Does not wait.
     *
     * @return whether there were any candidates
     */
    public synchronized boolean close() {
        isClosed = true;
        campaigns.forEach(Campaign::startResigning);
        return !campaigns.isEmpty();
    }

    /** Waits until all candidates have resigned, the time is up, or the thread is interrupted. */
    public void awaitEnd(long nanos) {
        CallPromise<Boolean> termination = CallPromise.forThisThread(loop);
        CompletableFuture.allOf(terminations().toArray(CompletableFuture[]::new))
                .thenRun(() -> termination.complete(true));
        termination.awaitInterruptibly(loop, loop.nanoTime() + nanos);
    }

    private synchronized List<CompletableFuture<Void>> terminations() {
        return campaigns.stream()
                .map(Campaign::awaitableTermination)
                .flatMap(Optional::stream)
                .toList();
    }
}
