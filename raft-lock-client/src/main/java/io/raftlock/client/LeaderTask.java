package io.raftlock.client;

/** The work of a leader that leads for as long as it works; see {@link LeaderElection#lead}. */
@FunctionalInterface
public interface LeaderTask {

    /**
     * Does the work, on the candidate's own thread. That thread is interrupted when the leadership
     * ends; the task must then stop and return.
     *
     * @param token higher than that of every earlier leader; pass it with each write
     * @throws Exception is logged, and the candidate steps down as if the task had returned
     */
    void run(FencingToken token) throws Exception;
}
