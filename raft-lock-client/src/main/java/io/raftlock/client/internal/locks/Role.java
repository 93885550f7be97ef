package io.raftlock.client.internal.locks;

import io.raftlock.client.LeaderListener;
import io.raftlock.client.LeaderTask;
import io.raftlock.client.internal.base.Backoff;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Loop;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** What a candidate does while it is the leader. Owned by the candidate's thread. */
sealed interface Role {

    /**
     * Acts as the leader, and returns once that work has stopped.
     *
     * @return how long the candidate pauses before it campaigns again, in nanoseconds
     */
    long serve(Term term, String electionName, Loop loop);

    /**
     * Leads until the candidate resigns or its leadership is revoked, and notifies a listener when
     * the term starts and ends.
     */
    record ListenerRole(LeaderListener listener) implements Role {
        private static final ClientLog LOG = new ClientLog(Campaign.class);

        // Calls to the listener catch Throwable, because a listener written in another JVM language
        // may throw undeclared checked exceptions.
        @Override
        public long serve(Term term, String electionName, Loop loop) {
            try {
                try {
                    term.run(listener::onElected);
                } catch (Throwable thrown) {
                    LOG.warn(
                            "onElected of a candidate for \"{}\" threw an exception",
                            electionName,
                            thrown);
                }
                term.awaitEnd();
            } finally {
                notifyRevoked(electionName);
            }
            return 0;
        }

        private void notifyRevoked(String electionName) {
            try {
                listener.onRevoked();
            } catch (Throwable thrown) {
                LOG.warn(
                        "onRevoked of a candidate for \"{}\" threw an exception",
                        electionName,
                        thrown);
            }
        }
    }

    /** Leads for as long as a task runs. */
    final class TaskRole implements Role {
        private static final ClientLog LOG = new ClientLog(Campaign.class);
        private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
        private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

        private final LeaderTask task;
        private final Backoff backoff;

        TaskRole(LeaderTask task, RandomGenerator random) {
            this.task = task;
            backoff = new Backoff(FIRST_PAUSE_NANOS, LONGEST_PAUSE_NANOS, 2, random);
        }

        @Override
        public long serve(Term term, String electionName, Loop loop) {
            long startNanos = loop.nanoTime();
            try {
                term.run(task);
            } catch (Throwable thrown) {
                if (thrown instanceof InterruptedException && term.isOver()) {
                    LOG.debug("the task of the leader of \"{}\" was interrupted", electionName);
                } else {
                    LOG.warn(
                            "the leader of \"{}\" steps down: its task threw an exception",
                            electionName,
                            thrown);
                }
            }
            // Reset the backoff if the term was ended or the task ran for a long time. The pause
            // then grows only for a task that repeatedly returns or fails soon after it starts.
            if (term.isOver() || loop.nanoTime() - startNanos >= LONGEST_PAUSE_NANOS) {
                backoff.reset();
            }
            return backoff.nextNanos();
        }
    }
}
