package io.raftlock.client.internal.locks;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LeaderElection;
import io.raftlock.client.LockInfo;
import io.raftlock.client.SessionState;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.request.DescribeCalls;
import io.raftlock.client.internal.session.SessionKeeper;
import io.raftlock.protocol.LockName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Polls the cluster for the leader of an election, and calls an observer after each change. Owned
 * by the loop; any thread may close it.
 */
final class LeaderPoll implements LeaderElection.Observation {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderPoll.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LockName name;
    private final Consumer<? super Optional<LockInfo>> observer;
    private final Loop loop;
    private final SessionKeeper keeper;
    private final Callbacks callbacks;
    private volatile boolean isClosed;

    private boolean hasReported;

    /** The token of the leader that the observer was last called with. */
    private Optional<FencingToken> reported = Optional.empty();

    LeaderPoll(
            LockName name,
            Consumer<? super Optional<LockInfo>> observer,
            Loop loop,
            SessionKeeper keeper,
            Callbacks callbacks) {
        this.name = name;
        this.observer = observer;
        this.loop = loop;
        this.keeper = keeper;
        this.callbacks = callbacks;
    }

    void ask() {
        if (!isClosed && keeper.state() != SessionState.CLOSED) {
            Question question = new Question();
            keeper.describe(DescribeCalls.holder(name, question.promise));
        }
    }

    private final class Question {
        private final CallPromise<Optional<LockInfo>> promise =
                CallPromise.withCallback(this::answered);

        private void answered() {
            try {
                leaderIs(promise.get());
            } catch (RuntimeException failure) {
                LOG.debug("could not ask for the leader of \"{}\"", name, failure);
                askLater();
            }
        }
    }

    private void leaderIs(Optional<LockInfo> leader) {
        Optional<FencingToken> token = leader.map(LockInfo::token);
        if (isClosed || (hasReported && token.equals(reported))) {
            askLater();
            return;
        }
        hasReported = true;
        reported = token;
        callbacks.runEvent(
                () -> {
                    try {
                        observer.accept(leader);
                    } finally {
                        resume();
                    }
                });
    }

    /** Continues after a call of the observer, so that its calls never overlap. */
    private void resume() {
        try {
            loop.execute(this::askLater);
        } catch (RejectedExecutionException closed) {
            LOG.debug("the client is closed; no longer observing \"{}\"", name);
        }
    }

    private void askLater() {
        Loop.Timer unused = loop.schedule(this::ask, PERIOD_NANOS);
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
