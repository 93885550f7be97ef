package io.raftlock.client;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An election in which one candidate in the whole cluster is the leader at a time. The leader holds
 * the lock with the name of the election, and the other candidates wait in its queue. All methods
 * are safe for use by several threads.
 *
 * <pre>{@code
 * Candidate candidate = client.election("scheduler").campaign(new LeaderListener() {
 *     public void onElected(FencingToken token) {
 *         scheduler.start(token);
 *     }
 *
 *     public void onRevoked() {
 *         scheduler.stop();
 *     }
 * });
 * }</pre>
 *
 * <p>If the elected candidate is cut off from the cluster, its client revokes the leadership, based
 * on the local clock, before another candidate can be elected. A process that was paused may notice
 * the revocation only after another candidate has been elected; storage that checks the {@link
 * FencingToken} of reads and writes is protected in that case too.
 */
public interface LeaderElection {

    /** Returns the name of the election and its lock. */
    String name();

    /** Starts to campaign, as {@link #campaign(LeaderListener, AcquireOptions)} does. */
    default Candidate campaign(LeaderListener listener) {
        return campaign(listener, AcquireOptions.defaults());
    }

    /**
     * Starts a candidate, on a dedicated thread, and returns at once. An application can have
     * several candidates.
     *
     * @param listener receives the elections and revocations of this candidate
     * @param options for example {@link AcquireOptions#metadata} with the address of the candidate,
     *     or {@link AcquireOptions#maxHold}, after which a leader returns to the end of the queue.
     *     {@link AcquireOptions#whenUnavailable} has no effect: candidates wait for the cluster
     * @throws IllegalStateException if the client is closed
     */
    Candidate campaign(LeaderListener listener, AcquireOptions options);

    /** Starts a candidate that runs a task, as {@link #lead(LeaderTask, AcquireOptions)} does. */
    default Candidate lead(LeaderTask task) {
        return lead(task, AcquireOptions.defaults());
    }

    /**
     * Starts a candidate that runs the task each time it is elected, and returns at once. The
     * candidate leads only while the task runs:
     *
     * <ul>
     *   <li>If the leadership is lost or the candidate resigns, the task is interrupted.
     *   <li>When the task returns or throws, the candidate steps down. It campaigns again after a
     *       pause of up to a second. The maximum pause doubles, up to 30 seconds, each time the
     *       task ends on its own in less than 30 seconds.
     * </ul>
     *
     * @param task runs on the candidate's own thread
     * @param options as for {@link #campaign(LeaderListener, AcquireOptions)}
     * @throws IllegalStateException if the client is closed
     */
    Candidate lead(LeaderTask task, AcquireOptions options);

    /**
     * Asks the cluster for the leader, as {@link RaftLockClient#describe} does.
     *
     * @return empty if there is none
     * @throws ClusterUnavailableException if there is no response within the request timeout
     * @throws IllegalStateException if the client is closed
     */
    Optional<LockInfo> leader();

    /**
     * Asks the cluster for all candidates, as {@link RaftLockClient#details} does.
     *
     * @return the leader first, then the others in the order in which they will lead. A long list
     *     may be truncated, but has at least the first twenty or so
     * @throws ClusterUnavailableException if there is no response within the request timeout
     * @throws IllegalStateException if the client is closed
     */
    List<LockUser> participants();

    /**
     * Polls the cluster for the leader every second. The observer is called with the first result
     * and after each change; it may miss a leadership of less than a second.
     *
     * @param observer receives the leader, or empty if there is none; called on the client's
     *     callback executor, one call at a time
     * @throws IllegalStateException if the client is closed
     */
    Observation observe(Consumer<? super Optional<LockInfo>> observer);

    /** An observer's subscription. Closing the client also ends the subscription. */
    interface Observation extends AutoCloseable {
        /** Ends the subscription. A call of the observer that is in progress is not interrupted. */
        @Override
        void close();
    }
}
