package io.raftlock.client;

import io.raftlock.protocol.LockName;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The candidates and observers of a client. For use by any thread. */
final class Elections {
    private final Loop loop;
    private final SessionKeeper keeper;
    private final Callbacks callbacks;
    private final String threadName;
    private final Set<Campaign> campaigns = new HashSet<>();
    private boolean isClosed;

    Elections(Loop loop, SessionKeeper keeper, Callbacks callbacks, String threadName) {
        this.loop = loop;
        this.keeper = keeper;
        this.callbacks = callbacks;
        this.threadName = threadName;
    }

    /** Starts a candidate's thread. */
    Candidate campaign(ClusterLock lock, AcquireOptions options, Role role) {
        Campaign campaign = new Campaign(lock, options, role, loop, callbacks);
        Thread thread =
                ClientThreads.daemon(
                        threadName + "-election",
                        () -> {
                            try {
                                campaign.run();
                            } finally {
                                remove(campaign);
                            }
                        });
        synchronized (this) {
            if (isClosed) {
                throw Messages.closed();
            }
            thread.start();
            campaigns.add(campaign);
        }
        return campaign;
    }

    private synchronized void remove(Campaign campaign) {
        campaigns.remove(campaign);
    }

    LeaderElection.Observation observe(
            LockName name, Consumer<? super Optional<LockInfo>> observer) {
        LeaderPoll poll = new LeaderPoll(name, observer, loop, keeper, callbacks);
        try {
            loop.execute(poll::ask);
        } catch (RejectedExecutionException closed) {
            throw Messages.closed();
        }
        return poll;
    }

    /**
     * Makes all candidates resign, and refuses new ones. Does not wait.
     *
     * @return whether there were any
     */
    synchronized boolean close() {
        isClosed = true;
        campaigns.forEach(Campaign::startResigning);
        return !campaigns.isEmpty();
    }

    /** Waits until all candidates have resigned, the time is up, or the thread is interrupted. */
    void awaitEnd(long nanos) {
        try {
            CompletableFuture.allOf(ends().toArray(CompletableFuture[]::new))
                    .get(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException late) {
            // A listener that blocks does not keep its client open.
        }
    }

    private synchronized List<CompletableFuture<Void>> ends() {
        return campaigns.stream().map(Campaign::end).flatMap(Optional::stream).toList();
    }
}
