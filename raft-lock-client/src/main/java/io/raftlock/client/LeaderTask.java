package io.raftlock.client;

/**
 * A task that runs while its candidate is the leader. The leadership ends with the task; see {@link
 * LeaderElection#lead}.
 */
@FunctionalInterface
public interface LeaderTask {

    /**
     * Does the work, on the candidate's own thread. That thread is interrupted when the leadership
     * ends; the task must then stop and return.
     *
     * @param token higher than that of every earlier leader; pass it with each read and write
     * @throws Exception if the task fails; the exception is logged, and the candidate steps down as
     *     if the task had returned
     */
    void run(FencingToken token) throws Exception;
}
