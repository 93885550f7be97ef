package io.raftlock.client.internal.locks;

import io.raftlock.client.LeaderListener;
import io.raftlock.client.LeaderTask;
import io.raftlock.client.internal.base.Backoff;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Loop;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** What a candidate does while it is the leader. Owned by the candidate's thread. */
final class Role {
    private static final ClientLog LOG = new ClientLog(Campaign.class);

    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LeaderTask task;
    private final @Nullable LeaderListener listener;
    private final Backoff backoff;

    private Role(LeaderTask task, @Nullable LeaderListener listener, RandomGenerator random) {
        this.task = task;
        this.listener = listener;
        backoff = new Backoff(FIRST_PAUSE_NANOS, LONGEST_PAUSE_NANOS, 2, random);
    }

    /** Leads for as long as the task runs. */
    static Role running(LeaderTask task, RandomGenerator random) {
        return new Role(task, null, random);
    }

    /**
     * Leads until the term is over or {@code onElected} throws, and notifies the listener when the
     * term starts and ends.
     */
    static Role notifying(LeaderListener listener, RandomGenerator random) {
        return new Role(listener::onElected, listener, random);
    }

    /**
     * Acts as the leader, and returns once that work has stopped.
     *
     * @return how long the candidate pauses before it campaigns again, in nanoseconds
     */
    long serve(Term term, String electionName, Loop loop) {
        long startNanos = loop.nanoTime();
        try {
            if (runTask(term, electionName) && listener != null) {
                term.awaitEnd();
                backoff.reset();
                return 0;
            }
            // Reset the backoff if the term was ended or the task ran for a long time. The pause
            // then grows only for a task that repeatedly returns or fails soon after it starts.
            if (term.isOver() || loop.nanoTime() - startNanos >= LONGEST_PAUSE_NANOS) {
                backoff.reset();
            }
            return backoff.nextNanos();
        } finally {
            term.end();
            notifyRevoked(electionName);
        }
    }

    // Calls to user code catch Throwable, because other JVM languages throw undeclared checked
    // exceptions.

    /** Returns whether the task ended normally. */
    private boolean runTask(Term term, String electionName) {
        try {
            term.run(task);
            return true;
        } catch (Throwable thrown) {
            if (thrown instanceof InterruptedException && term.isOver()) {
                LOG.debug("the task of the leader of \"{}\" was interrupted", electionName);
            } else {
                LOG.warn(
                        "the leader of \"{}\" steps down: {} threw an exception",
                        electionName,
                        listener == null ? "its task" : "onElected",
                        thrown);
            }
            return false;
        }
    }

    private void notifyRevoked(String electionName) {
        try {
            if (listener != null) {
                listener.onRevoked();
            }
        } catch (Throwable thrown) {
            LOG.warn(
                    "onRevoked of a candidate for \"{}\" threw an exception", electionName, thrown);
        }
    }
}
