package io.raftlock.client;

/**
 * Receives the elections and revocations of one candidate, strictly in turn: each election is
 * followed by exactly one revocation. Both methods run on the candidate's own thread. An exception
 * that they throw is logged and has no other effect.
 */
public interface LeaderListener {

    /**
     * The candidate has become the leader. It stays the leader when this method returns or throws;
     * {@link LeaderElection#lead} steps down instead. If the leadership ends while this method
     * runs, its thread is interrupted, and {@link #onRevoked} is called once it has returned.
     *
     * @param token higher than that of every earlier leader; pass it with each read and write
     */
    void onElected(FencingToken token);

    /**
     * The candidate is no longer the leader, because it resigned or lost its session. All work as
     * leader should have stopped when this method returns. After a resignation, the next candidate
     * is elected only then. After a loss, it may be elected before this method has returned.
     */
    void onRevoked();
}
