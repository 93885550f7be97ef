package io.raftlock.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A candidate in a {@link LeaderElection}. It remains a candidate until it resigns or its client is
 * closed: if its session is lost, and with it the leadership or its position in the queue, it
 * campaigns again automatically. All methods are safe for use by several threads.
 */
public interface Candidate extends AutoCloseable {

    /** Returns whether this candidate is the leader, according to the local clock. */
    default boolean isLeader() {
        return token().isPresent();
    }

    /**
     * Returns the fencing token of this candidate's leadership, or empty if it is not the leader.
     */
    Optional<FencingToken> token();

    /**
     * Ends the candidacy. If the candidate is the leader, {@link LeaderListener#onRevoked} is
     * called first, or its {@link LeaderTask} is interrupted; once the listener or task has
     * returned, the next candidate can be elected. This method waits until then, unless the
     * listener or task itself calls this method. Not interruptible; the interrupt flag stays set. A
     * second call has no further effect.
     *
     * <p>Once the JVM is shutting down, this method waits for at most five seconds, because a
     * listener that calls {@link System#exit} never returns. The lock then stays held until the
     * client is closed or its session expires.
     */
    void resign();

    /**
     * Ends the candidacy as {@link #resign} does. Cancelling the future does not undo the
     * resignation.
     *
     * @return completes when another candidate can be elected
     */
    CompletableFuture<Void> resignAsync();

    /** Does the same as {@link #resign}. */
    @Override
    default void close() {
        resign();
    }
}
