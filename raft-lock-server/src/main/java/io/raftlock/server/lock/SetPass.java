package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

/**
 * How a waiting set has been passed; see {@link SetPassing}.
 *
 * @param number of the set's acquire in its session
 * @param roundToken holds with a lower token are older than the current round
 * @param passedLocks a bit for each of the set's locks on which it was passed in this round
 * @param pauseMillis for how long nobody must have passed before another round can begin
 * @param lastPassMillis on the cluster clock
 */
public record SetPass(
        SessionId session,
        long number,
        long roundToken,
        int passedLocks,
        long pauseMillis,
        long lastPassMillis) {}
