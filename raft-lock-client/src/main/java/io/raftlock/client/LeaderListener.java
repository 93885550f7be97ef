package io.raftlock.client;

/**
 * Receives the elections and revocations of one candidate, in strict alternation: each election is
 * followed by exactly one revocation. Both methods run on the candidate's own thread. An exception
 * that they throw is logged.
 */
public interface LeaderListener {

    /**
     * Called when the candidate has become the leader. It stays the leader when this method
     * returns. If the method throws, {@link #onRevoked} is called, and the candidate steps down and
     * campaigns again after the pause that {@link LeaderElection#lead} describes. If the leadership
     * ends while this method runs, its thread is interrupted, and {@link #onRevoked} is called
     * after this method has returned.
     *
     * @param token higher than that of every earlier leader; pass it with each read and write
     */
    void onElected(FencingToken token);

    /**
     * Called when the candidate is no longer the leader, for example because it resigned or lost
     * its session. All work as leader should have stopped when this method returns. After a
     * resignation, the next candidate is elected only once this method has returned. After a loss
     * of leadership, the next candidate may be elected sooner.
     */
    void onRevoked();
}
